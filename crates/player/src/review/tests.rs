use faultline_course::chapters;
use proptest::prelude::*;

use super::*;

const FIRST_LESSON: &str = "message-loss";

fn wrong(step: u32) -> PredictionAnswer {
    PredictionAnswer { step, option: 1, correct: false }
}

fn after_wrong_answer(day: u32) -> Progress {
    let mut progress = Progress::default();
    progress.schedule_review(FIRST_LESSON, &wrong(0), day);
    progress
}

fn answer(progress: &mut Progress, lesson: &str, day: u32, correct: Option<bool>) -> bool {
    let Some(review) = progress.due_review(lesson, day).cloned() else { return false };
    progress.answer_review(&review, lesson, correct);
    true
}

#[test]
fn schedules_each_wrong_answer_once() {
    let mut progress = Progress::default();
    progress.schedule_review(FIRST_LESSON, &PredictionAnswer { correct: true, ..wrong(0) }, 1);
    assert!(progress.reviews.is_empty());
    progress.schedule_review(FIRST_LESSON, &wrong(0), 1);
    progress.schedule_review(FIRST_LESSON, &wrong(0), 2);
    assert_eq!(progress.reviews.len(), 1);
}

#[test]
fn the_home_page_offers_a_review_once_a_day_and_again_after_a_week() {
    let mut progress = after_wrong_answer(100);
    let mut answer_on = |day, correct| {
        let review = progress.daily_reviews(day).into_iter().next().cloned();
        review
            .inspect(|review| progress.answer_review(review, &Review::daily_occasion(day), Some(correct)))
            .is_some()
    };
    assert!(answer_on(100, false) && !answer_on(100, true));
    assert!(answer_on(101, true) && !answer_on(106, true));
    assert!(answer_on(107, true) && !answer_on(200, true));
}

#[test]
fn due_in_next_lesson_and_again_a_chapter_later() {
    let mut progress = after_wrong_answer(100);
    assert!(progress.due_review(FIRST_LESSON, 200).is_none(), "never in its own lesson");
    assert!(answer(&mut progress, "idempotency-keys", 100, Some(true)));
    assert!(progress.due_review("idempotency-keys", 300).is_none(), "at most once per lesson");
    assert!(progress.due_review("partial-failure", 106).is_none(), "too soon within the same chapter");
    assert!(progress.due_review("partial-failure", 107).is_some(), "due after a week");
    assert!(answer(&mut progress, "last-writer-wins", 100, Some(true)), "due in the next chapter");
    assert!(progress.reviews.is_empty(), "retired after two correct answers");
}

#[test]
fn skipped_or_failed_review_stays_due() {
    let mut progress = after_wrong_answer(100);
    assert!(answer(&mut progress, "idempotency-keys", 100, None));
    assert!(answer(&mut progress, "partial-failure", 100, Some(false)));
    assert!(answer(&mut progress, "eight-fallacies", 100, Some(true)));
    assert!(answer(&mut progress, "gossip", 100, Some(false)));
    assert!(answer(&mut progress, "swim", 100, Some(true)));
    assert!(progress.reviews.is_empty());
}

#[test]
fn lesson_offers_only_the_oldest_review() {
    let mut progress = after_wrong_answer(100);
    progress.schedule_review(FIRST_LESSON, &wrong(2), 100);
    assert_eq!(progress.due_review("swim", 100).map(|review| review.step), Some(0));
    assert!(answer(&mut progress, "swim", 100, Some(true)));
    assert!(progress.due_review("swim", 100).is_none());
    // The first review is due again because this chapter comes after the one where the mistake was made. It
    // is still the oldest.
    assert_eq!(progress.due_review("gossip", 100).map(|review| review.step), Some(0));
}

#[test]
fn reviews_round_trip_json_and_default_to_empty() {
    let mut progress = after_wrong_answer(20_000);
    answer(&mut progress, "swim", 20_001, Some(true));
    let json = serde_json::to_string(&progress).unwrap();
    assert_eq!(serde_json::from_str::<Progress>(&json).unwrap(), progress);
    assert!(serde_json::from_str::<Progress>(r#"{"version":1}"#).unwrap().reviews.is_empty());
}

#[test]
fn review_question_keeps_the_order_of_the_lesson() {
    let lesson = |slug: &str| faultline_course::content::lesson(slug).unwrap().unwrap();
    let with_prediction = lesson("leases-and-fencing");
    let review = after_wrong_answer(1).reviews.remove(0);
    let question = review.question(&with_prediction).unwrap();
    let original = &with_prediction.steps[0].prediction.as_ref().unwrap().options;
    assert_eq!(question.options, *original);
    assert!(review.question(&lesson(FIRST_LESSON)).is_some(), "its first step has a prediction, too");

    for stale in [Review { step: 99, ..review.clone() }, Review { chosen: 99, ..review.clone() }] {
        assert_eq!(stale.question(&with_prediction), None, "{stale:?}");
    }
}

fn slug() -> impl Strategy<Value = &'static str> {
    let slugs: Vec<&str> =
        chapters().iter().flat_map(|chapter| chapter.lessons).map(|lesson| lesson.slug).collect();
    prop::sample::select(slugs)
}

proptest! {
    /// The scheduling rules hold for any sequence of lessons, dates and answers.
    #[test]
    fn schedule_invariants_hold(
        visits in prop::collection::vec((slug(), 0u32..4, prop::option::of(any::<bool>())), 0..60)
    ) {
        let (mut progress, mut day, wrong_answer_day) = (after_wrong_answer(100), 100, 100);
        let (mut correct_in, mut offered, mut eligible_count) = (vec![], vec![], 0);
        for (lesson, days, answer) in visits {
            day += days;
            let review = progress.due_review(lesson, day).cloned();
            // Until the review is answered correctly, each lesson except its own offers it once.
            let is_eligible = lesson != FIRST_LESSON && !offered.contains(&lesson);
            if correct_in.is_empty() && is_eligible {
                prop_assert!(review.is_some(), "{} offers no review", lesson);
            }
            eligible_count += usize::from(is_eligible);
            let Some(review) = review else { continue };
            prop_assert!(is_eligible, "offered in its own lesson, or twice in the same lesson");
            if !correct_in.is_empty() {
                let chapter = |slug: &str| find_lesson(slug).unwrap().0.number;
                let is_spaced =
                    chapter(lesson) > chapter(FIRST_LESSON) || day >= wrong_answer_day + REVIEW_INTERVAL_DAYS;
                prop_assert!(is_spaced && correct_in[0] != lesson, "the second review came too soon");
            }
            progress.answer_review(&review, lesson, answer);
            offered.push(lesson);
            if answer == Some(true) { correct_in.push(lesson); }
            prop_assert!(correct_in.len() <= 2);
            prop_assert_eq!(progress.reviews.is_empty(), correct_in.len() == 2);
        }
        prop_assert!(offered.len() <= eligible_count);
    }
}
