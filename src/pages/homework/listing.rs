//! The titles and descriptions of the puzzles, exercises and design problems that can be assigned.

use std::rc::Rc;

use faultline_chunk::chunk;
use faultline_course::{PuzzleEntry, find_lesson};
use faultline_homework::{Assignment, Item};
use faultline_lab::exercise::BUILTINS;
use faultline_system::Problem;

use super::storage;
use crate::lesson::read_json;
use crate::platform::language;
use crate::ui::widgets::{LazyPane, lazy_from};
use crate::ui::*;

/// The description of an item, in the active language.
#[derive(Clone, Debug, PartialEq)]
pub struct Listing {
    pub item: Item,
    pub title: String,
    /// An exercise's task in a sentence or two. A puzzle's title says enough.
    pub goal: String,
    /// The chapter's title, or "Code lab".
    pub group: &'static str,
    /// The lesson's title, or the exercise's number.
    pub source: String,
    /// The slug of the lesson that teaches a puzzle's subject, or an empty string.
    pub lesson: String,
    /// A rough measure of the effort, such as "Par 5".
    pub size: String,
    /// The number of a puzzle's variants.
    pub variants: usize,
    /// The URL of the item outside any assignment.
    pub url: String,
    /// Whether the item is in English although the interface isn't.
    pub is_untranslated: bool,
}

impl Listing {
    /// Creates a listing that has only a title.
    fn titled(item: Item, title: String) -> Listing {
        Listing {
            item,
            title,
            goal: String::new(),
            group: "",
            source: String::new(),
            lesson: String::new(),
            size: String::new(),
            variants: 0,
            url: String::new(),
            is_untranslated: false,
        }
    }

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
            goal: tr!("This item is no longer part of Faultline.").to_owned(),
            ..Listing::titled(item.clone(), item.to_string())
        })
    }

    /// Returns the quoted titles of `items` for a sentence, or `None` if there are none.
    pub fn titles<'i>(&self, items: impl Iterator<Item = &'i Item>) -> Option<String> {
        let titles: Vec<String> = items.map(|item| format!("“{}”", self.describe(item).title)).collect();
        (!titles.is_empty()).then(|| titles.join(", "))
    }

    /// Returns these listings together with those of the teacher's own items in `assignment`. It also stores their
    /// files, which the pages that open such an item read from storage.
    pub fn with_own(&self, assignment: &Assignment) -> Listings {
        // If this fails, the table of grades still works, and the student's page reports it by itself.
        storage::remember(assignment);
        let own = assignment.items().iter().filter_map(|item| {
            let source =
                if item.is_exercise() { tr!("Teacher’s exercise") } else { tr!("Teacher’s puzzle") };
            let listing = Listing::titled(item.clone(), assignment.item_title(item)?);
            Some(Listing { source: source.to_owned(), ..listing })
        });
        Listings(self.0.iter().cloned().chain(own).collect())
    }
}

/// Lists the campaign's puzzles by chapter, and within each in order of difficulty.
fn list_puzzles(campaign: &[PuzzleEntry]) -> Vec<Listing> {
    let language = language::active().unwrap_or_default();
    let listing = |entry: &PuzzleEntry| {
        let place = find_lesson(&entry.lesson);
        let listing = Listing {
            group: place.map_or(tr!("Puzzles"), |(chapter, _)| translate(chapter.title)),
            source: place.map_or("", |(_, lesson)| translate(lesson.title)).to_owned(),
            lesson: entry.lesson.clone(),
            size: entry.par.map_or_else(|| tr!("Defense").to_owned(), |par| tr!("Par {par}")),
            variants: entry.variants,
            url: format!("puzzles/{}/", entry.slug),
            is_untranslated: entry.titles.iter().all(|(code, _)| code != language),
            ..Listing::titled(Item::Puzzle(entry.slug.clone()), entry.title(language).to_owned())
        };
        (place.map(|(chapter, _)| chapter.number), listing)
    };
    let mut listings: Vec<_> = campaign.iter().map(listing).collect();
    listings.sort_by_key(|(chapter, _)| *chapter);
    listings.into_iter().map(|(_, listing)| listing).collect()
}

chunk! { lab: fn exercises() -> Vec<Listing> { list_exercises() } }

fn list_exercises() -> Vec<Listing> {
    let listing = |builtin: &faultline_lab::exercise::Builtin| {
        let exercise = builtin.exercise();
        Listing {
            goal: translate(&exercise.goal).replace(['`', '*'], ""),
            group: tr!("Code lab"),
            source: tr!("Exercise {number}", number = builtin.number),
            size: "JavaScript".to_owned(),
            url: format!("lab/{}/", builtin.slug),
            is_untranslated: language::active().is_some() && translate(&exercise.goal) == exercise.goal,
            ..Listing::titled(Item::Exercise(builtin.slug.to_owned()), translate(&exercise.title).to_owned())
        }
    };
    BUILTINS.iter().map(listing).collect()
}

chunk! { design: fn problems() -> Vec<Listing> { Problem::all().zip(1..).map(list_problem).collect() } }

fn list_problem((problem, number): (Problem, u32)) -> Listing {
    Listing {
        goal: problem.brief,
        group: tr!("Design problems"),
        source: tr!("Design problem {number}"),
        size: tr!("System design").to_owned(),
        url: format!("design/{}/", problem.slug),
        is_untranslated: language::active().is_some(),
        ..Listing::titled(Item::Design(problem.slug.to_owned()), problem.title)
    }
}

/// Downloads the listings and renders `page` with them. Naming the `items` that it needs can save downloading the code
/// lab and the design page.
pub fn with_listings(items: Option<Vec<Item>>, page: impl Fn(Listings) -> View + 'static) -> View {
    let needs = |is_kind: fn(&Item) -> bool| items.as_ref().is_none_or(|items| items.iter().any(is_kind));
    let has_exercises = needs(|item| matches!(item, Item::Exercise(_)));
    let has_problems = needs(|item| matches!(item, Item::Design(_)));
    let page = Rc::new(page);
    lazy_from(tr!("The page"), move || {
        let page = page.clone();
        Box::pin(async move {
            let campaign: Vec<PuzzleEntry> = read_json(PuzzleEntry::CAMPAIGN_URL).await?;
            let mut all = list_puzzles(&campaign);
            if has_exercises {
                all.extend(exercises().await.map_err(|error| error.to_string())?);
            }
            if has_problems {
                all.extend(problems().await.map_err(|error| error.to_string())?);
            }
            let listings = Listings(all.into());
            Ok(Rc::new(move || untrack(|| page(listings.clone()))) as LazyPane)
        })
    })
}
