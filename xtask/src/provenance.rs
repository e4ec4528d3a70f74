//! The commit and the repository that the site is built from, as far as they're known.

use xtask::files::git;

/// The environment variable that gives the repository's public URL. If it's empty, the site links to none.
const REPOSITORY_VAR: &str = "FAULTLINE_REPOSITORY";

/// The hosts on which a remote's address is also that of its web page. Any other remote may be private.
const PUBLIC_HOSTS: [&str; 3] = ["github.com", "gitlab.com", "codeberg.org"];

/// The origin of a build.
pub struct Provenance {
    /// The version, and the commit if there is one, such as `0.1.0+9d9076a2`.
    pub name: String,
    /// The repository's URL, which needs no escaping in HTML.
    pub repository: Option<String>,
}

impl Provenance {
    /// Asks the environment and Git.
    pub fn detect() -> Provenance {
        let commit = git(&["describe", "--always", "--abbrev=8", "--exclude=*", "--dirty=.modified"]);
        let commit = commit.map(|commit| format!("+{commit}")).unwrap_or_default();
        let from_remote = || web_url(&git(&["remote", "get-url", "origin"])?);
        let repository =
            std::env::var(REPOSITORY_VAR).ok().or_else(from_remote).filter(|url| is_plain_url(url));
        Provenance {
            name: format!("{}{commit}", env!("CARGO_PKG_VERSION")),
            repository: repository.map(|url| url.trim_end_matches('/').to_owned()),
        }
    }

    /// Returns the elements from which `src/platform/location.rs` reads it.
    pub fn meta_tags(&self) -> String {
        let tag = |name: &str, content: &str| format!("<meta name=\"{name}\" content=\"{content}\">\n");
        tag("build", &self.name)
            + &self.repository.as_ref().map(|url| tag("repository", url)).unwrap_or_default()
    }
}

/// Returns `true` for an absolute URL that needs no escaping in HTML.
pub fn is_plain_url(url: &str) -> bool {
    url.contains("://") && !url.contains(['"', '<', '>', '&'])
}

/// Returns the web page of a remote on a public host, without any credentials.
fn web_url(remote: &str) -> Option<String> {
    let address = remote.split_once("://").map_or(remote, |(_, address)| address);
    let (host, path) = address.rsplit('@').next()?.split_once(['/', ':'])?;
    PUBLIC_HOSTS.contains(&host).then(|| format!("https://{host}/{}", path.trim_end_matches(".git")))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn publishes_neither_credentials_nor_private_remotes() {
        for remote in
            ["git@github.com:a/b.git", "ssh://git@github.com/a/b", "https://me:token@github.com/a/b.git"]
        {
            assert_eq!(web_url(remote).as_deref(), Some("https://github.com/a/b"), "{remote}");
        }
        for remote in ["../faultline", r"C:\faultline", "file:///srv/a", "git@intranet:a/b.git"] {
            assert_eq!(web_url(remote), None, "{remote}");
        }
    }
}
