//! Generates the chunk loader: the script that fetches a chunk and links it against the main bundle.

use super::Chunks;

/// The name under which the app imports the loader, before content hashing.
pub const LOADER_MODULE: &str = "./chunks.js";
/// The module name under which chunks import the main bundle.
pub const MAIN_MODULE: &str = "main";

/// Returns the loader for an app whose bindings are in `<stem>.js`.
///
/// It exports one function per chunk, which takes a callback's index in the function table and an argument
/// to pass to it. A failed load can be retried.
pub fn script(chunks: &Chunks, stem: &str) -> String {
    let mut script = format!("import {{ initSync }} from \"./{stem}.js\";\n{LOADER}");
    for (chunk, files) in chunks {
        let names: Vec<String> = files.iter().map(|file| format!("\"{file}\"")).collect();
        script.push_str(&format!("export const __wasm_split_load_{chunk} = load([{}]);\n", names.join(", ")));
    }
    script
}

/// The shared part of the loader. Like wasm-bindgen, it tolerates hosts that send the wrong MIME type.
const LOADER: &str = r#"const loaded = new Map();
async function instantiate(file) {
  const response = await fetch(new URL(file, import.meta.url));
  // The site has been redeployed, so trying again can't help.
  if (response.status === 404) import("./latest/failure.js").then((failure) => failure.offerReload(), () => {});
  if (!response.ok) throw new Error(`${file}: HTTP ${response.status}`);
  const imports = { main: initSync() };
  if (response.headers.get("Content-Type")?.startsWith("application/wasm")) {
    return WebAssembly.instantiateStreaming(response, imports);
  }
  return WebAssembly.instantiate(await response.arrayBuffer(), imports);
}
function once(file) {
  if (!loaded.has(file)) {
    const loading = instantiate(file);
    loading.catch(() => loaded.delete(file));
    loaded.set(file, loading);
  }
  return loaded.get(file);
}
function load(files) {
  return async (callback, data) => {
    let done = true;
    try {
      await Promise.all(files.map(once));
    } catch (error) {
      // The browser reports a failed download itself, and leaving the page aborts any that are under way.
      const isDownload = error instanceof TypeError && /fetch|aborted|load failed/i.test(error.message);
      if (!isDownload) console.warn(error);
      done = false;
    }
    initSync().__indirect_function_table.get(callback)(data, done);
  };
}
"#;

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn exports_one_loader_per_chunk() {
        let files = vec!["shared-1.wasm".to_owned(), "raft-2.wasm".to_owned()];
        let script = script(&Chunks::from([("raft".to_owned(), files)]), "app-3");
        assert!(script.starts_with("import { initSync } from \"./app-3.js\";\n"));
        assert!(script.ends_with(
            "export const __wasm_split_load_raft = load([\"shared-1.wasm\", \"raft-2.wasm\"]);\n"
        ));
    }
}
