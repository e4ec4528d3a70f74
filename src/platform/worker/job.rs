//! A common interface to the background jobs, all of which run in time slices.

use super::experiment::ExperimentJob;
use super::grading;
use super::lab;
use super::lessons::{self, LessonJob};
use super::message::{Request, Response, SearchProgress};
use super::search::SearchJob;

/// A job whose types stay in its own chunk.
pub trait SlicedJob {
    /// Runs for about `millis` milliseconds. Returns the result if the job has finished.
    fn run_for(&mut self, millis: f64) -> Option<Response>;
    /// Returns a progress report.
    fn progress(&self) -> Response;
}

/// A running job.
pub enum Job {
    Search(Box<SearchJob>),
    Experiment(Box<ExperimentJob>),
    Lesson(Box<dyn LessonJob>),
    Sliced(Box<dyn SlicedJob>),
    /// A puzzle that has been graded, which is too quick to need slices. Holds the mark.
    Graded(String),
}

impl Job {
    /// Fetches the code that `request` needs and starts the job.
    pub async fn start(request: &Request) -> Result<Job, String> {
        match request {
            Request::Search(request) => Ok(Job::Search(Box::new(SearchJob::start(request).await?))),
            Request::Experiment(request) => {
                Ok(Job::Experiment(Box::new(ExperimentJob::start(request).await?)))
            }
            Request::Lesson(request) => Ok(Job::Lesson(lessons::start(request.clone()).await?)),
            Request::Grade(task) => Ok(Job::Graded(grading::grade(task.clone()).await?)),
            Request::Simulate(request) => Ok(Job::Sliced(super::simulate::start(request.clone()).await?)),
            Request::Live(request) => Ok(Job::Sliced(super::live::start(request.clone()).await?)),
            Request::Lab(request) => Ok(Job::Sliced(lab::start(request.clone()).await?)),
        }
    }

    /// Runs for about `millis` milliseconds. Returns the final response if the job has finished.
    pub fn run_for(&mut self, millis: f64) -> Option<Response> {
        match self {
            Job::Search(job) => Some(match job.run_for(millis)? {
                Ok(result) => Response::Search(SearchProgress::Done(Box::new(result))),
                Err(reason) => Response::Failed(reason),
            }),
            Job::Experiment(job) => job.run_for(millis).then(|| job.progress()),
            Job::Lesson(job) => job.run_for(millis).map(Response::Lesson),
            Job::Sliced(job) => job.run_for(millis),
            Job::Graded(_) => Some(self.progress()),
        }
    }

    /// Returns a progress report.
    pub fn progress(&self) -> Response {
        match self {
            Job::Search(job) => Response::Search(SearchProgress::Progress(job.stats())),
            Job::Experiment(job) => job.progress(),
            Job::Lesson(job) => Response::Lesson(job.progress()),
            Job::Sliced(job) => job.progress(),
            Job::Graded(mark) => Response::Grade(mark.clone()),
        }
    }
}
