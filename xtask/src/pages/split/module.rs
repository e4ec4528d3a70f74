//! What the cutting reads of a module and changes in one.

use std::collections::{BTreeMap, BTreeSet};

use anyhow::{Result, bail};
use wasm_encoder::{
    EntityType, ExportKind, ExportSection, GlobalType, ImportSection, MemoryType, Module, NameMap,
    NameSection, RawSection, RefType, TableType, ValType,
};
use wasmparser::{ExternalKind, KnownCustom, Name, Parser, Payload, TypeRef};

/// Exports that keep functions in the main piece. They are gone from what visitors get.
pub const KEPT: &str = "__kept_in_main_";

/// Name and size of the functions that a module defines.
pub fn functions(wasm: &[u8]) -> Result<Vec<(String, usize)>> {
    let (mut index, mut sizes, mut names) = (0, Vec::new(), BTreeMap::new());
    for payload in Parser::new(0).parse_all(wasm) {
        match payload? {
            Payload::ImportSection(section) => {
                for import in section.into_imports() {
                    index += u32::from(matches!(import?.ty, TypeRef::Func(_) | TypeRef::FuncExact(_)));
                }
            }
            Payload::CodeSectionEntry(body) => sizes.push(body.as_bytes().len()),
            Payload::CustomSection(section) => {
                if let KnownCustom::Name(reader) = section.as_known() {
                    for part in reader {
                        let Name::Function(map) = part? else { continue };
                        for naming in map {
                            let naming = naming?;
                            names.insert(naming.index, symbol(naming.name).to_owned());
                        }
                    }
                }
            }
            _ => {}
        }
    }
    // What the cutting makes itself may have no name.
    Ok((index..).zip(sizes).map(|(at, size)| (names.remove(&at).unwrap_or_default(), size)).collect())
}

/// The cutting names its own way into a function after it, with a word more. No symbol has a blank.
fn symbol(name: &str) -> &str {
    name.split(' ').next().unwrap_or(name)
}

/// The same module, which exports the functions of these names, too.
pub fn exporting(wasm: &[u8], names: &BTreeSet<String>) -> Result<Vec<u8>> {
    let imported = imported_functions(wasm)?;
    let places: Vec<u32> = (imported..)
        .zip(functions(wasm)?)
        .filter(|(_, (name, _))| names.contains(name))
        .map(|(place, _)| place)
        .collect();
    rewrite(wasm, |payload, module| {
        let Payload::ExportSection(section) = payload else { return Ok(false) };
        let mut exports = ExportSection::new();
        for export in section.clone() {
            let export = export?;
            exports.export(export.name, kind(export.kind)?, export.index);
        }
        for place in &places {
            exports.export(&format!("{KEPT}{place}"), ExportKind::Func, *place);
        }
        module.section(&exports);
        Ok(true)
    })
}

/// Whether a module fills memory that the program writes to: any but that of constants, `.rodata`.
pub fn has_variables(wasm: &[u8]) -> Result<bool> {
    let mut filled = BTreeSet::new();
    for payload in Parser::new(0).parse_all(wasm) {
        match payload? {
            Payload::DataSection(section) => {
                for (index, data) in (0u32..).zip(section) {
                    filled.extend((!data?.data.is_empty()).then_some(index));
                }
            }
            Payload::CustomSection(section) => {
                let KnownCustom::Name(reader) = section.as_known() else { continue };
                for part in reader {
                    let Name::Data(map) = part? else { continue };
                    for naming in
                        map.into_iter().flatten().filter(|naming| naming.name.starts_with(".rodata"))
                    {
                        filled.remove(&naming.index);
                    }
                }
            }
            _ => {}
        }
    }
    Ok(!filled.is_empty())
}

/// A module that exports what any of these imports, and has it `from` another: one memory, one table, and the stack
/// pointer.
pub fn forwarding(modules: &[Vec<u8>], from: &str) -> Result<Vec<u8>> {
    let mut wanted = BTreeMap::new();
    for payload in modules.iter().flat_map(|wasm| Parser::new(0).parse_all(wasm)) {
        let Payload::ImportSection(section) = payload? else { continue };
        for import in section.into_imports() {
            let import = import?;
            wanted.insert(import.name, import.ty);
        }
    }
    let (mut imports, mut exports, mut kinds) = (ImportSection::new(), ExportSection::new(), vec![]);
    let (maximum, shared) = (None, false);
    for (name, wanted) in wanted {
        let (kind, entity): (_, EntityType) = match wanted {
            TypeRef::Memory(wasmparser::MemoryType { initial: minimum, .. }) => (
                ExportKind::Memory,
                MemoryType { minimum, maximum, shared, memory64: false, page_size_log2: None }.into(),
            ),
            TypeRef::Table(wasmparser::TableType { initial: minimum, .. }) => (
                ExportKind::Table,
                TableType { minimum, maximum, shared, table64: false, element_type: RefType::FUNCREF }.into(),
            ),
            TypeRef::Global(wasmparser::GlobalType { mutable, .. }) => {
                (ExportKind::Global, GlobalType { mutable, shared, val_type: ValType::I32 }.into())
            }
            _ => bail!("a chunk imports {name}, which nobody expects"),
        };
        imports.import(from, name, entity);
        exports.export(name, kind, kinds.iter().filter(|other| **other == kind).count() as u32);
        kinds.push(kind);
    }
    let mut module = Module::new();
    module.section(&imports).section(&exports);
    Ok(module.finish())
}

/// The same module without other names: wasm-merge fails over segments that share one.
pub fn naming_functions_only(wasm: &[u8]) -> Result<Vec<u8>> {
    rewrite(wasm, |payload, module| {
        let Payload::CustomSection(section) = payload else { return Ok(false) };
        let KnownCustom::Name(reader) = section.as_known() else { return Ok(false) };
        let (mut names, mut section) = (NameMap::new(), NameSection::new());
        for part in reader {
            let Name::Function(map) = part? else { continue };
            map.into_iter().flatten().for_each(|naming| names.append(naming.index, naming.name));
        }
        section.functions(&names);
        module.section(&section);
        Ok(true)
    })
}

/// The same module without the exports that have `part` in their names.
pub fn without_exports(wasm: &[u8], part: &str) -> Result<Vec<u8>> {
    rewrite(wasm, |payload, module| {
        let Payload::ExportSection(section) = payload else { return Ok(false) };
        let mut exports = ExportSection::new();
        for export in section.clone() {
            let export = export?;
            if !export.name.contains(part) {
                exports.export(export.name, kind(export.kind)?, export.index);
            }
        }
        module.section(&exports);
        Ok(true)
    })
}

fn imported_functions(wasm: &[u8]) -> Result<u32> {
    let mut count = 0;
    for payload in Parser::new(0).parse_all(wasm) {
        if let Payload::ImportSection(section) = payload? {
            for import in section.into_imports() {
                count += u32::from(matches!(import?.ty, TypeRef::Func(_) | TypeRef::FuncExact(_)));
            }
        }
    }
    Ok(count)
}

/// Copies a module section by section; `change` writes a section itself and says so.
pub fn rewrite(
    wasm: &[u8],
    mut change: impl FnMut(&Payload, &mut Module) -> Result<bool>,
) -> Result<Vec<u8>> {
    let mut module = Module::new();
    for payload in Parser::new(0).parse_all(wasm) {
        let payload = payload?;
        if change(&payload, &mut module)? {
            continue;
        }
        if let Some((id, range)) = payload.as_section() {
            module.section(&RawSection { id, data: &wasm[range] });
        }
    }
    Ok(module.finish())
}

fn kind(kind: ExternalKind) -> Result<ExportKind> {
    Ok(match kind {
        ExternalKind::Func | ExternalKind::FuncExact => ExportKind::Func,
        ExternalKind::Table => ExportKind::Table,
        ExternalKind::Memory => ExportKind::Memory,
        ExternalKind::Global => ExportKind::Global,
        ExternalKind::Tag => bail!("the program exports an exception, which nobody expects"),
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use wasm_encoder::{
        CodeSection, ConstExpr, DataCountSection, DataSection, Function, FunctionSection, MemorySection,
        TypeSection,
    };

    /// A module of two functions, of which it exports the first, and a constant.
    fn module() -> Vec<u8> {
        with_data(".rodata")
    }

    fn with_data(segment: &str) -> Vec<u8> {
        let mut types = TypeSection::new();
        types.ty().function([], []);
        let (mut functions, mut code, mut names) =
            (FunctionSection::new(), CodeSection::new(), NameMap::new());
        for (place, name) in ["one", "two local_shim"].iter().enumerate() {
            functions.function(0);
            let mut function = Function::new([]);
            function.instructions().end();
            code.function(&function);
            names.append(place as u32, name);
        }
        let mut memory = MemorySection::new();
        let memory_type =
            MemoryType { minimum: 1, maximum: None, memory64: false, shared: false, page_size_log2: None };
        memory.memory(memory_type);
        let mut exports = ExportSection::new();
        exports.export("one", ExportKind::Func, 0);
        let mut data = DataSection::new();
        data.active(0, &ConstExpr::i32_const(64), [1, 2]);
        let mut name_section = NameSection::new();
        name_section.functions(&names);
        let mut segments = NameMap::new();
        segments.append(0, segment);
        name_section.data(&segments);
        let mut module = Module::new();
        module.section(&types).section(&functions).section(&memory).section(&exports);
        module.section(&DataCountSection { count: 1 }).section(&code).section(&data).section(&name_section);
        module.finish()
    }

    fn exports(wasm: &[u8]) -> Vec<String> {
        let sections = Parser::new(0).parse_all(wasm).filter_map(|payload| match payload.unwrap() {
            Payload::ExportSection(section) => Some(section),
            _ => None,
        });
        sections.flatten().map(|export| export.unwrap().name.to_owned()).collect()
    }

    #[test]
    fn functions_are_known_by_their_symbols() {
        let names: Vec<String> = functions(&module()).unwrap().into_iter().map(|(name, _)| name).collect();
        assert_eq!(names, ["one", "two"]);
    }

    #[test]
    fn only_constants_may_be_copied() {
        let found = [".rodata", ".data", ".bss"].map(|segment| has_variables(&with_data(segment)).unwrap());
        assert_eq!(found, [false, true, true]);
    }

    #[test]
    fn what_was_exported_for_the_cutting_is_gone_after_it() {
        let told = exporting(&module(), &BTreeSet::from(["two".to_owned()])).unwrap();
        assert_eq!(exports(&told), ["one", "__kept_in_main_1"]);
        let done = without_exports(&told, KEPT).unwrap();
        assert_eq!(exports(&done), ["one"]);
        assert_eq!(functions(&done).unwrap(), functions(&module()).unwrap());
    }
}
