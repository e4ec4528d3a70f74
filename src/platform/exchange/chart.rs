//! Export of a chart as an image or as data.

use leptos::html::Div;

use super::image::capture_image;
use super::{download, text_blob};
use crate::ui::plot::Table;
use crate::ui::*;

/// The Table, SVG and CSV buttons below a chart.
#[derive(Clone, Copy)]
pub struct ChartToolbar {
    /// The element that contains the chart.
    pub container: NodeRef<Div>,
    pub show_table: RwSignal<bool>,
    /// The accessible names of the three buttons.
    pub labels: [Signal<String>; 3],
    /// The name of the exported files, without an extension.
    pub file_stem: Signal<String>,
    /// The contents of the CSV file.
    pub data: Signal<Table>,
}

impl ChartToolbar {
    /// Renders the buttons.
    pub fn render(self) -> View {
        let [table_label, svg_label, csv_label] = self.labels;
        let save_svg = move |_| {
            let element =
                self.container.get_untracked().ok_or_else(|| tr!("the chart is not on the page").to_owned());
            let image = element.and_then(|element| capture_image(&element, None));
            self.save("svg", "image/svg+xml", image.map(|image| image.svg));
        };
        let save_csv = move |_| self.save("csv", "text/csv", Ok(self.data.get_untracked().to_csv()));
        view! {
            <div class="chart-tools">
                <button
                    type="button" class="chip" aria-label=table_label
                    aria-expanded=move || self.show_table.get().to_string()
                    on:click=move |_| self.show_table.update(|shown| *shown = !*shown)
                >{tr!("Table")}</button>
                <button type="button" class="chip" aria-label=svg_label on:click=save_svg>"SVG"</button>
                <button type="button" class="chip" aria-label=csv_label on:click=save_csv>"CSV"</button>
            </div>
        }
    }

    fn save(self, extension: &str, media_type: &str, text: Result<String, String>) {
        let name = format!("{}.{extension}", self.file_stem.get_untracked());
        let saved =
            text.and_then(|text| text_blob(&text, media_type)).and_then(|blob| download(&name, &blob));
        announce(match saved {
            Ok(()) => tr!("Saved as {name}."),
            Err(error) => tr!("Couldn’t save the file: {error}."),
        });
    }
}
