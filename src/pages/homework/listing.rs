//! The titles and descriptions of the challenges and exercises that can be assigned.

use std::collections::BTreeMap;
use std::rc::Rc;

use faultline_chunk::chunk;
use faultline_homework::Item;
use faultline_lab::exercise::BUILTINS;
use faultline_lessons::find_lesson;
use serde::Deserialize;

use crate::language;
use crate::lesson::read_json;
use crate::ui::*;
use crate::widgets::{LazyPane, lazy_from};

/// The description of an item, in the active language.
#[derive(Clone, Debug, PartialEq)]
pub struct Listing {
    pub item: Item,
    pub title: String,
    /// The task in a sentence or two.
    pub goal: String,
    /// The chapter's title, or "Code lab".
    pub group: &'static str,
    /// The lesson's title, or the exercise's number.
    pub source: String,
    /// A rough measure of the effort, such as "5 moves".
    pub size: String,
    /// The URL of the item outside any assignment.
    pub url: String,
    /// Whether the item is in English although the interface isn't.
    pub is_untranslated: bool,
}

impl Listing {
    /// Returns the `lang` attribute for the title and the goal, if they need one.
    pub fn language(&self) -> Option<&'static str> {
        self.is_untranslated.then_some("en")
    }

    /// Returns a note to put after the source, if the item is untranslated.
    pub fn language_note(&self) -> Option<String> {
        self.is_untranslated.then(|| format!(" · {}", tr!("In English")))
    }
}

/// Every item that can be assigned, in course order.
#[derive(Clone)]
pub struct Listings(pub Rc<[Listing]>);

impl Listings {
    /// Returns an item's listing, or a placeholder if this version of the site doesn't have it.
    pub fn describe(&self, item: &Item) -> Listing {
        self.0.iter().find(|listing| listing.item == *item).cloned().unwrap_or_else(|| Listing {
            item: item.clone(),
            title: item.to_string(),
            goal: tr!("This item is no longer part of Faultline.").to_owned(),
            group: "",
            source: String::new(),
            size: String::new(),
            url: String::new(),
            is_untranslated: false,
        })
    }
}

/// An entry of `homework/challenges.json`.
#[derive(Deserialize)]
struct Challenge {
    item: Item,
    /// The step's number, starting at 1.
    step: u32,
    /// The number of moves in the solution.
    moves: u32,
    /// The title and the goal, by language. The code for English is empty.
    texts: BTreeMap<String, Vec<String>>,
}

impl Challenge {
    fn into_listing(self) -> Option<Listing> {
        let Item::Challenge { lesson, .. } = &self.item else { return None };
        let (chapter, lesson) = find_lesson(lesson)?;
        let texts = self.texts.get(language::active().unwrap_or("")).or(self.texts.get(""))?;
        Some(Listing {
            title: texts.first()?.clone(),
            goal: texts.get(1)?.clone(),
            group: translate(chapter.title),
            source: translate(lesson.title).to_owned(),
            size: trn!("{n} move", "{n} moves", self.moves),
            url: format!("lesson/{}/?step={}", lesson.slug, self.step),
            is_untranslated: language::active().is_some_and(|language| !self.texts.contains_key(language)),
            item: self.item,
        })
    }
}

chunk! { lab: fn exercises() -> Vec<Listing> { list_exercises() } }

fn list_exercises() -> Vec<Listing> {
    let listing = |builtin: &faultline_lab::exercise::Builtin| {
        let exercise = builtin.exercise();
        Listing {
            item: Item::Exercise(builtin.slug.to_owned()),
            title: translate(&exercise.title).to_owned(),
            goal: translate(&exercise.goal).replace(['`', '*'], ""),
            group: tr!("Code lab"),
            source: tr!("Exercise {number}", number = builtin.number),
            size: "JavaScript".to_owned(),
            url: format!("lab/{}/", builtin.slug),
            is_untranslated: language::active().is_some() && translate(&exercise.goal) == exercise.goal,
        }
    };
    BUILTINS.iter().map(listing).collect()
}

/// Downloads the listings and renders `page` with them. Leaving out the exercises saves downloading the code lab.
pub fn with_listings(has_exercises: bool, page: impl Fn(Listings) -> View + 'static) -> View {
    let page = Rc::new(page);
    lazy_from(tr!("The page"), move || {
        let page = page.clone();
        Box::pin(async move {
            let challenges: Vec<Challenge> = read_json("homework/challenges.json").await?;
            let mut all: Vec<Listing> = challenges.into_iter().filter_map(Challenge::into_listing).collect();
            if has_exercises {
                all.extend(exercises().await.map_err(|error| error.to_string())?);
            }
            let listings = Listings(all.into());
            Ok(Rc::new(move || untrack(|| page(listings.clone()))) as LazyPane)
        })
    })
}
