//! The teacher's page for picking items and getting the assignment's links.

use faultline_homework::{Assignment, AssignmentError, Build, Item, ItemSource, Options, file_title};
use faultline_model::format;
use wasm_bindgen::JsCast;
use wasm_bindgen_futures::JsFuture;
use web_sys::{File, HtmlInputElement};

use super::fingerprints::Fingerprinter;
use super::listing::{Listing, Listings, with_listings};
use super::{absolute, alert, assignment_url, link_problem, own, replace_url};
use crate::platform::location::query_parameter;
use crate::platform::visit;
use crate::ui::widgets::{FileButton, Icon, focus_on};
use crate::ui::*;

/// The number of items from which the editor suggests drawing a subset. Smaller pools have at most three.
const MIN_SUGGESTED_POOL: usize = 4;

/// The assignment being edited.
#[derive(Clone, Copy)]
struct Draft {
    title: RwSignal<String>,
    /// The items in the order in which they were picked.
    items: RwSignal<Vec<Item>>,
    /// The number of items per student, as typed. Empty means all of them.
    draw: RwSignal<String>,
    /// Every option but the draw. A weight that isn't a number is zero.
    options: RwSignal<Options>,
    filter: RwSignal<String>,
    /// The assignment that the page was opened with.
    original: StoredValue<Option<Assignment>>,
}

pub fn view(assignment: Result<Assignment, AssignmentError>) -> View {
    with_listings(None, move |listings| {
        let from = query_parameter("from");
        let preselected = || listings.0.iter().filter(|listing| Some(&listing.lesson) == from.as_ref());
        let (mut title, items) = match &assignment {
            Ok(assignment) => (assignment.title().to_owned(), assignment.items().to_vec()),
            Err(_) => (
                preselected().next().map(|listing| listing.source.clone()).unwrap_or_default(),
                preselected().map(|listing| listing.item.clone()).collect(),
            ),
        };
        let mut options = assignment.as_ref().map(|it| it.options().clone()).unwrap_or_default();
        let draw = options.draw.take();
        // The URL has the teacher's text only once an item is picked.
        if let Some(terms) = visit::take("terms") {
            (title, options.instructions, options.due, options.hides_hints) = terms;
        }
        let draft = Draft {
            title: RwSignal::new(title),
            items: RwSignal::new(items),
            draw: RwSignal::new(draw.map(|count| count.to_string()).unwrap_or_default()),
            options: RwSignal::new(options),
            filter: RwSignal::new(String::new()),
            original: StoredValue::new(assignment.clone().ok()),
        };
        view! {
            <p class="homework-kicker"><a href="teach/">{tr!("For teachers")}</a></p>
            <h1>{tr!("Create an assignment")}</h1>
            <p class="lead">{tr!("Pick puzzles, coding exercises and design problems, or add your own. The whole assignment fits in a link.")}</p>
            {link_problem(&assignment).map(alert)}
            <div class="homework-editor">{draft.choices(&listings)}{draft.summary(listings.clone())}</div>
        }
    })
}

impl Draft {
    fn toggle(self, item: &Item) {
        self.items.update(|items| match items.iter().position(|other| other == item) {
            Some(index) => drop(items.remove(index)),
            None => items.push(item.clone()),
        });
    }

    /// Returns the assignment with these options.
    fn build(self, options: Options) -> Result<Assignment, AssignmentError> {
        let title = self.title.get();
        let title = if title.trim().is_empty() { tr!("Homework") } else { &title };
        Assignment::with_options(title, self.items.get(), options)
    }

    /// Adds one of the teacher's own items, replacing an earlier version of it. The error is a clause.
    fn add_own(self, (item, text): (Item, String)) -> Result<(), String> {
        let (mut items, mut options) = (self.items.get_untracked(), self.options.get_untracked());
        if !items.contains(&item) {
            items.push(item.clone());
        }
        options.files.insert(item, text);
        // A mistake in another field shouldn't keep the file out.
        let files = Options { files: options.files.clone(), ..Options::default() };
        Assignment::with_options(tr!("Homework"), items.clone(), files).map_err(|error| error.to_string())?;
        self.options.set(options);
        self.items.set(items);
        Ok(())
    }

    /// Renders the buttons that add the teacher's own files.
    fn own_files(self) -> View {
        let message = RwSignal::new(Ok::<String, String>(String::new()));
        let add = move |file: File, is_exercise: bool| {
            message.set(Ok(tr!("Checking…").to_owned()));
            leptos::task::spawn_local(async move {
                let read =
                    if is_exercise { own::read_exercise(&file).await } else { own::read_puzzle(&file).await };
                let name = file.name();
                message.set(match read.and_then(|own| self.add_own(own)) {
                    Ok(()) => Ok(tr!("Added {name}.")),
                    Err(reason) => Err(tr!("{name} can’t be added: {reason}.")),
                });
            });
        };
        view! {
            <fieldset>
                <legend>{tr!("Your own files")}</legend>
                <div class="homework-card homework-id">
                    <p>{tr!("The link carries the whole file, so students can read any solution in it.")}</p>
                    <div class="homework-actions">
                        <FileButton label=tr!("Add a puzzle file") accept=".md" on_select=move |file| add(file, false)/>
                        <FileButton label=tr!("Add an exercise file") accept=".md" on_select=move |file| add(file, true)/>
                    </div>
                    <div class="homework-copied" role="status">{move || message.get().ok()}</div>
                    {move || message.get().err().map(alert)}
                </div>
            </fieldset>
        }
    }

    fn matches(self, listing: &Listing) -> bool {
        let Listing { item, title, goal, group, source, .. } = listing;
        let variants = variants_label(listing).unwrap_or_default();
        let text = format!("{item} {title} {goal} {group} {source} {variants}").to_lowercase();
        self.filter.with(|filter| filter.to_lowercase().split_whitespace().all(|word| text.contains(word)))
    }

    fn choices(self, listings: &Listings) -> View {
        let groups = listings.0.chunk_by(|a, b| a.group == b.group).map(|group| {
            let members = group.to_vec();
            view! {
                <fieldset hidden=move || !members.iter().any(|listing| self.matches(listing))>
                    <legend>{group[0].group}</legend>
                    <div class="homework-card">{group.iter().map(|listing| self.choice(listing)).collect_view()}</div>
                </fieldset>
            }
        });
        let all = listings.0.clone();
        let matches = move || {
            let count = all.iter().filter(|listing| self.matches(listing)).count();
            self.filter
                .with(|filter| !filter.trim().is_empty())
                .then(|| trn!("{n} match", "{n} matches", count))
        };
        let label = tr!("Filter: Raft, clocks, code lab…");
        view! {
            <div class="homework-choices">
                <div class="filter" role="search">
                    <input
                        class="search-box" type="search" aria-label=tr!("Filter") placeholder=label autocomplete="off"
                        on:input=move |event| self.filter.set(event_target_value(&event))
                    />
                    <span role="status">{matches}</span>
                </div>
                {groups.collect_view()}
                {self.own_files()}
                <button
                    type="button" class="btn p homework-jump" hidden=move || self.items.with(Vec::is_empty)
                    on:click=|_| _ = focus_on("#homework-summary")
                >
                    {move || trn!("Get the link for {n} item", "Get the link for {n} items", self.items.with(Vec::len))}
                </button>
            </div>
        }
    }

    fn choice(self, listing: &Listing) -> View {
        let Listing { item, title, goal, source, size, url, .. } = listing.clone();
        let (own, toggled) = (listing.clone(), item.clone());
        view! {
            <div class="homework-choice" hidden=move || !self.matches(&own)>
                <label>
                    <input
                        type="checkbox" prop:checked=move || self.items.with(|items| items.contains(&item))
                        on:change=move |_| self.toggle(&toggled)
                    />
                    <span>
                        <b lang=listing.language()>{title.clone()}</b>" "
                        <small>{source}" · "{size}{listing.language_note()}</small>" "
                        {variants_label(listing).map(|label| view! { <small class="homework-variants">{label}</small> })}" "
                        <span lang=listing.language()>{goal}</span>
                    </span>
                </label>
                <a href=url target="_blank">{tr!("Preview")}<span class="sr">" "{title}</span></a>
            </div>
        }
    }

    /// Renders a picked item, with its weight.
    fn picked(self, item: &Item, listings: &Listings) -> View {
        let (listed, item) = (listings.describe(item).title, StoredValue::new(item.clone()));
        // A new version of the teacher's file can change the title.
        let title = Memo::new(move |_| {
            let file = self.options.with(|it| it.files.get(&item.get_value()).map(|file| file_title(file)));
            file.flatten().unwrap_or_else(|| listed.clone())
        });
        let weight = move || self.options.with(|it| it.weights.get(&item.get_value()).copied().unwrap_or(1));
        let is_invalid = Memo::new(move |_| !(1..=Assignment::MAX_WEIGHT).contains(&weight()));
        let error = || alert(tr!("Enter a whole number from 1 to {max}.", max = Assignment::MAX_WEIGHT));
        let set_weight = move |text: String| {
            self.options
                .update(|it| _ = it.weights.insert(item.get_value(), text.trim().parse().unwrap_or(0)));
        };
        let remove = move |_| {
            self.toggle(&item.get_value());
            focus_on("#homework-summary");
        };
        view! {
            <li>
                <span>{move || title.get()}</span>
                <input
                    class="input" type="text" inputmode="numeric" autocomplete="off" value=untrack(weight)
                    aria-label=move || tr!("Points for {title}", title = title.get())
                    aria-invalid=move || is_invalid.get().then_some("true")
                    on:input=move |event| set_weight(event_target_value(&event))
                />
                <small aria-hidden="true">{tr!("pts")}</small>
                <button
                    type="button" class="btn square quiet" on:click=remove
                    aria-label=move || tr!("Remove {title}", title = title.get())
                >
                    {Icon::Close.view()}
                </button>
                {move || is_invalid.get().then(error)}
            </li>
        }
    }

    /// Renders the fields for the instructions, the due date and hints.
    fn terms(self) -> View {
        let Options { instructions, due, hides_hints, .. } = self.options.get_untracked();
        view! {
            <label for="homework-instructions">{tr!("Instructions")}</label>
            <textarea
                id="homework-instructions" class="input" rows="2" maxlength=Assignment::MAX_INSTRUCTION_CHARS
                placeholder=tr!("Which ID to use (an email address works best), and where to hand in the file") prop:value=instructions
                on:input=move |event| self.options.update(|it| it.instructions = event_target_value(&event))
            ></textarea>
            <label for="homework-due">{tr!("Due date")}</label>
            <input
                id="homework-due" class="input" type="text" maxlength=Assignment::MAX_DUE_CHARS autocomplete="off"
                placeholder=tr!("Shown to students, but not enforced") value=due
                on:input=move |event| self.options.update(|it| it.due = event_target_value(&event))
            />
            <label class="homework-check">
                <input
                    type="checkbox" checked=hides_hints
                    on:change=move |event| self.options.update(|it| it.hides_hints = event_target_checked(&event))
                />
                {tr!("Turn hints off")}
            </label>
        }
    }

    fn summary(self, listings: Listings) -> View {
        let assignment = Memo::new(move |_| {
            let text = self.draw.get();
            let draw = (!text.trim().is_empty()).then(|| text.trim().parse::<usize>().unwrap_or(0));
            self.build(Options { draw, ..self.options.get() })
        });
        let fingerprinter = Fingerprinter::new(move || self.sources());
        effect(move |_| {
            self.options.with(|it| {
                visit::save("terms", &(self.title.get(), &it.instructions, &it.due, it.hides_hints))
            });
            // An invalid number shouldn't cost the teacher the rest on a reload.
            let saved = assignment.get().or_else(|_| {
                let mut options = self.options.get();
                options.weights.retain(|_, weight| (1..=Assignment::MAX_WEIGHT).contains(weight));
                self.build(options)
            });
            let saved = saved.map(|it| self.for_address(it, fingerprinter));
            replace_url(&saved.map_or("homework/new/".to_owned(), |it| assignment_url("new/", &it)));
        });
        let changes = self.changes(fingerprinter, listings.clone());
        let links = move || match assignment.get() {
            Ok(assignment) => links_when_ready(assignment, fingerprinter),
            Err(_) if self.items.with(Vec::is_empty) => {
                view! { <p class="homework-empty">{tr!("Pick at least one item to get a link.")}</p> }
            }
            // The field has an alert of its own.
            Err(reason @ AssignmentError::InvalidWeight) => {
                view! { <p class="homework-empty">{tr!("There’s no link yet: {reason}.")}</p> }
            }
            Err(reason) => alert(tr!("There’s no link yet: {reason}.")),
        };
        view! {
            <section id="homework-summary" class="homework-card homework-summary" tabindex="-1" aria-label=tr!("Your assignment")>
                <label for="homework-title">{tr!("Title")}</label>
                <input
                    id="homework-title" class="input" type="text" maxlength=Assignment::MAX_TITLE_CHARS autocomplete="off"
                    placeholder=tr!("Homework") value=self.title.get_untracked()
                    on:input=move |event| self.title.set(event_target_value(&event))
                />
                <ol hidden=move || self.items.with(Vec::is_empty)>
                    <For each=move || self.items.get() key=Clone::clone let(item)>{self.picked(&item, &listings)}</For>
                </ol>
                {self.terms()}
                {self.draw_field(assignment)}
                {changes}
                {links}
            </section>
        }
    }

    /// Returns the source of each picked item. Reactive.
    fn sources(self) -> Vec<ItemSource> {
        let source = |item: &Item| {
            self.options
                .with(|options| ItemSource::new(item, options.files.get(item).map(String::as_str), ""))
        };
        self.items.with(|items| items.iter().map(source).collect())
    }

    /// Adds the fingerprints for the editor's own address. An item keeps the one that the page was opened with, so that
    /// a warning about it survives a reload. Reactive.
    fn for_address(self, assignment: Assignment, fingerprinter: Fingerprinter) -> Assignment {
        let mut build = fingerprinter.build_for(&assignment).and_then(Result::ok).unwrap_or_default();
        if let Some(original) = self.original.get_value().filter(|it| !it.build().is_unknown()) {
            let Build { name, mut fingerprints } = original.build().clone();
            fingerprints.retain(|item, _| original.file(item) == assignment.file(item));
            build = Build::new(&name, build.fingerprints.into_iter().chain(fingerprints));
        }
        assignment.made_with(build)
    }

    /// Renders a warning if the new link grades an item differently than the one that the page was opened with.
    fn changes(self, fingerprinter: Fingerprinter, listings: Listings) -> Option<impl IntoView> {
        let original = self.original.get_value()?;
        let listings = listings.with_own(&original);
        Some(move || {
            let items = self.items.get();
            let titles =
                listings.titles(items.iter().filter(|item| fingerprinter.has_changed(item, &original)))?;
            let text = tr!(
                "An update of Faultline has changed {titles} since your link was made. The link below is for the new version, in which earlier work may get another grade."
            );
            Some(view! { <p class="homework-notice unsolved" role="status">{text}</p> })
        })
    }

    /// Renders the field for the number of items per student, with its effect and a suggestion.
    fn draw_field(self, assignment: Memo<Result<Assignment, AssignmentError>>) -> View {
        let pool_size = move || self.items.with(Vec::len);
        let is_invalid = move || matches!(assignment.get(), Err(AssignmentError::InvalidDraw(_)));
        let suggestion = move || {
            let total = assignment.get().ok().filter(|it| it.draw().is_none())?.items().len();
            // Half of the pool gives the most subsets.
            let count = total.div_ceil(2);
            let accept = move |_| {
                self.draw.set(count.to_string());
                focus_on("#homework-draw");
            };
            (total >= MIN_SUGGESTED_POOL).then(|| {
                view! { <button type="button" class="btn" on:click=accept>{tr!("Draw {count} of {total} per student")}</button> }
            })
        };
        view! {
            <div class="homework-draw" hidden=move || pool_size() == 0>
                <label for="homework-draw">
                    {tr!("Give each student")}" "
                    <input
                        id="homework-draw" class="input" type="text" inputmode="numeric" autocomplete="off"
                        placeholder=move || pool_size().to_string() prop:value=move || self.draw.get()
                        aria-describedby="homework-draw-effect" aria-invalid=move || is_invalid().then_some("true")
                        on:input=move |event| self.draw.set(event_target_value(&event))
                    />
                    " "{tr!("of these items")}
                </label>
                <p id="homework-draw-effect" role="status">{move || assignment.get().ok().map(|it| draw_effect(&it))}</p>
                {suggestion}
            </div>
        }
    }
}

fn variants_label(listing: &Listing) -> Option<String> {
    (listing.variants > 0).then(|| trn!("{n} variant", "{n} variants", listing.variants))
}

/// Describes how much the students' items will differ.
fn draw_effect(assignment: &Assignment) -> String {
    let Some(count) = assignment.draw() else {
        return tr!("Everyone gets the same items. Only puzzles with variants differ between students.")
            .to_owned();
    };
    if assignment.items().windows(2).any(|pair| assignment.weight(&pair[0]) != assignment.weight(&pair[1])) {
        return tr!("The items’ points differ, so students will be graded out of different totals.")
            .to_owned();
    }
    let total = assignment.items().len();
    tr!(
        "{sets} sets of items, drawn by student ID. On average, two students have {percent}% of their items in common.",
        sets = format::thousands(assignment.variant_count()),
        percent = (100 * count + total / 2) / total
    )
}

/// Renders the links once they can record every item's fingerprint. Reactive.
fn links_when_ready(assignment: Assignment, fingerprinter: Fingerprinter) -> View {
    match fingerprinter.build_for(&assignment) {
        Some(Ok(build)) => links(&assignment.made_with(build)),
        Some(Err((item, reason))) => view! {
            {alert(tr!("{name} could not be loaded: {reason}.", name = item))}
            <button type="button" class="btn" on:click=move |_| fingerprinter.retry()>{tr!("Try again")}</button>
        },
        None => view! { <p class="homework-empty" role="status">{tr!("Preparing the link…")}</p> },
    }
}

fn links(assignment: &Assignment) -> View {
    let (student, grading) = (assignment_url("", assignment), assignment_url("grade/", assignment));
    let (link, status) = (absolute(&student), RwSignal::new(""));
    let copy = move |_| {
        let Some(field) = document().get_element_by_id("homework-link") else { return };
        let field: HtmlInputElement = field.unchecked_into();
        field.select();
        leptos::task::spawn_local(async move {
            // Pages that aren't served securely have no clipboard.
            let clipboard = window().navigator().clipboard();
            let is_copied = !clipboard.is_undefined()
                && JsFuture::from(clipboard.write_text(&field.value())).await.is_ok();
            status.set(if is_copied {
                tr!("Copied.")
            } else {
                tr!("Text selected. Press Ctrl+C to copy it.")
            });
        });
    };
    view! {
        <label for="homework-link">{tr!("Link for students")}</label>
        <input id="homework-link" class="input" type="text" readonly prop:value=link/>
        <p class="homework-actions">
            <button type="button" class="btn p" on:click=copy>{Icon::Copy.view()}{tr!("Copy link")}</button>
            <a class="btn" href=student target="_blank">{tr!("Try it as a student")}</a>
        </p>
        <p class="homework-copied" role="status">{status}</p>
        <p class="homework-later">
            {tr!("When the files come in, drop them on this assignment’s grading page.")}" "
            <a href=grading>{tr!("Open the grading page")}</a>
        </p>
    }
}
