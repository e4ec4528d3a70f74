//! The chart data model, shared by the SVG renderer, the screen reader readout and the data table.

use faultline_i18n::{msg, tr};
use faultline_model::{Time, format, format_decimal, sort};

use crate::ui::plot::{Mark, Table};

/// The unit of a chart's values.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Unit {
    /// Microseconds.
    Micros,
    /// Thousandths of an operation per second.
    Rate,
    /// A percentage.
    Percent,
    /// A dimensionless count.
    Count,
}

impl Unit {
    /// Formats a value with its unit.
    pub fn format(self, value: i64) -> String {
        match self {
            Unit::Micros => format::duration(value.unsigned_abs()),
            Unit::Rate => format!("{}/s", format_decimal(value.unsigned_abs(), 3)),
            Unit::Percent => format!("{value}%"),
            Unit::Count => value.to_string(),
        }
    }

    /// Formats a value without its unit, for a table cell.
    fn format_bare(self, value: i64) -> String {
        if self == Unit::Rate { format_decimal(value.unsigned_abs(), 3) } else { value.to_string() }
    }

    /// Returns the unit suffix for a column header.
    fn suffix(self) -> &'static str {
        match self {
            Unit::Micros => " (us)",
            Unit::Rate => " (1/s)",
            Unit::Percent => " (%)",
            Unit::Count => "",
        }
    }
}

/// A chart's x-axis.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Axis {
    /// Simulated time, between the given numbers of microseconds.
    Time(u64, u64),
    /// A duration, from 0 to the given number of microseconds.
    Duration(u64),
}

impl Axis {
    /// Returns the lower bound.
    pub fn start(self) -> u64 {
        if let Axis::Time(start, _) = self { start } else { 0 }
    }

    /// Returns the upper bound, which is above the lower one.
    pub fn end(self) -> u64 {
        let (Axis::Time(_, end) | Axis::Duration(end)) = self;
        end.max(self.start() + 1)
    }

    /// Formats an axis value for display.
    pub fn format(self, x: u64) -> String {
        match self {
            Axis::Time(..) => format::timestamp(Time(x)),
            Axis::Duration(_) => format::duration(x),
        }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Point {
    /// The x value, in microseconds.
    pub x: u64,
    /// The value.
    pub y: i64,
    /// The time to seek to when the point is clicked.
    pub seek_time: Time,
}

/// A data series, drawn in a separate row.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Lane {
    /// The untranslated name, used as the CSV column header.
    pub name: String,
    /// The translated name, used for display.
    pub label: String,
    /// The CSS color name.
    pub hue: &'static str,
    /// The points, sorted by x.
    pub points: Vec<Point>,
}

impl Lane {
    /// Returns the last point at or before `x`, or the nearest point if `mark` is [`Mark::Dots`].
    pub fn point_at(&self, x: u64, mark: Mark) -> Option<&Point> {
        let index = self.points.partition_point(|point| point.x <= x);
        let (before, after) = (index.checked_sub(1).map(|i| &self.points[i]), self.points.get(index));
        match (mark, before, after) {
            (Mark::Dots, Some(before), Some(after)) if after.x - x < x - before.x => Some(after),
            (Mark::Dots, None, after) => after,
            (_, before, _) => before,
        }
    }
}

/// One or more data series over a common x-axis.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Chart {
    /// An identifier for file names and element IDs, made of letters, digits and hyphens.
    pub id: String,
    /// The title.
    pub title: String,
    /// A one-line summary, shown below the title.
    pub subtitle: String,
    /// The x-axis.
    pub axis: Axis,
    /// The unit of the y values.
    pub unit: Unit,
    /// The style of the points.
    pub mark: Mark,
    /// The height of each lane, in pixels.
    pub height: i32,
    /// The series, stacked vertically with a common scale.
    pub lanes: Vec<Lane>,
    /// Labeled vertical lines, as `(name, x)` pairs.
    pub markers: Vec<(String, u64)>,
    /// A custom data table. If `None`, the table is derived from the points.
    pub table: Option<Table>,
}

impl Chart {
    /// Returns the minimum and maximum y value, widened to include 0.
    pub fn range(&self) -> (i64, i64) {
        let values = self.lanes.iter().flat_map(|lane| &lane.points).map(|point| point.y);
        values.fold((0, 0), |(low, high), y| (low.min(y), high.max(y)))
    }

    /// Returns the distinct x values of all points, in ascending order.
    pub fn x_values(&self) -> Vec<u64> {
        let mut values: Vec<u64> =
            self.lanes.iter().flat_map(|lane| &lane.points).map(|point| point.x).collect();
        sort(&mut values);
        values.dedup();
        values
    }

    /// Describes the values at `x` for screen readers.
    pub fn describe_at(&self, x: u64) -> String {
        let mut text = tr!("at {position}", position = self.axis.format(x));
        for lane in &self.lanes {
            let value = lane
                .point_at(x, self.mark)
                .map_or(tr!("no data").to_owned(), |point| self.unit.format(point.y));
            text.push_str(&format!("; {} {value}", lane.label));
        }
        text
    }

    /// Returns the time to seek to when the chart is clicked at `x`.
    pub fn seek_time(&self, x: u64) -> Option<Time> {
        let candidate =
            |lane: &Lane| lane.point_at(x, self.mark).map(|point| (point.x.abs_diff(x), point.seek_time));
        match (self.axis, self.mark) {
            (Axis::Time(_, end), Mark::Steps | Mark::Bars(_)) => Some(Time(x.min(end))),
            _ => self.lanes.iter().filter_map(candidate).min().map(|(_, at)| at),
        }
    }

    /// Returns the chart's data as a table.
    pub fn to_table(&self) -> Table {
        if let Some(table) = &self.table {
            return table.clone();
        }
        let x_header = match (self.axis, self.mark) {
            (Axis::Duration(_), _) => msg!("from (us)"),
            _ => msg!("time (us)"),
        };
        let mut headers = vec![x_header.to_owned()];
        headers.extend(self.lanes.iter().map(|lane| format!("{}{}", lane.name, self.unit.suffix())));
        let row = |x: u64| {
            let value = |lane: &Lane| {
                lane.point_at(x, self.mark).map(|point| self.unit.format_bare(point.y)).unwrap_or_default()
            };
            std::iter::once(x.to_string()).chain(self.lanes.iter().map(value)).collect()
        };
        Table { headers, rows: self.x_values().into_iter().map(row).collect() }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn point(x: u64, y: i64) -> Point {
        Point { x, y, seek_time: Time(x + 1) }
    }

    fn chart(mark: Mark, axis: Axis) -> Chart {
        let lane = |name: &str, points: &[(u64, i64)]| Lane {
            name: name.to_owned(),
            label: name.to_owned(),
            hue: "blue",
            points: points.iter().map(|&(x, y)| point(x, y)).collect(),
        };
        Chart {
            id: "c".to_owned(),
            title: "C".to_owned(),
            subtitle: String::new(),
            axis,
            unit: Unit::Count,
            mark,
            height: 30,
            lanes: vec![lane("a", &[(0, 1), (10, 4)]), lane("b", &[(4, -2), (11, 0)])],
            markers: vec![],
            table: None,
        }
    }

    #[test]
    fn step_value_holds_until_next_point() {
        let chart = chart(Mark::Steps, Axis::Time(0, 20));
        assert_eq!(chart.describe_at(3), "at 0.000 s; a 1; b no data");
        assert_eq!(chart.lanes[0].point_at(9, chart.mark).unwrap().y, 1);
        assert_eq!(chart.lanes[0].point_at(10, chart.mark).unwrap().y, 4);
        assert_eq!((chart.range(), chart.x_values()), ((-2, 4), vec![0, 4, 10, 11]));
        assert_eq!(chart.seek_time(15), Some(Time(15)));
        assert_eq!(chart.seek_time(99), Some(Time(20)), "seeking should clamp to the end");
    }

    #[test]
    fn dot_lookup_finds_nearest_point() {
        let chart = chart(Mark::Dots, Axis::Time(0, 20));
        let near = [0, 5, 6, 99].map(|x| chart.lanes[0].point_at(x, chart.mark).unwrap().x);
        assert_eq!(near, [0, 0, 10, 10]);
        assert_eq!(chart.lanes[1].point_at(0, chart.mark).unwrap().x, 4);
        assert_eq!(chart.seek_time(12), Some(Time(12)), "the dot at 11 has a seek time of 12");
    }

    #[test]
    fn table_has_row_per_x_value() {
        let table = chart(Mark::Steps, Axis::Time(0, 20)).to_table();
        assert_eq!(table.headers, ["time (us)", "a", "b"]);
        assert_eq!(table.rows[0], ["0", "1", ""]);
        assert_eq!(table.rows[2], ["10", "4", "-2"]);
    }

    #[test]
    fn formats_values_with_units() {
        assert_eq!(Unit::Rate.format(2_500), "2.5/s");
        assert_eq!(
            (Unit::Rate.format_bare(333), Unit::Rate.format_bare(20_000)),
            ("0.333".to_owned(), "20".to_owned())
        );
        assert_eq!(
            (Unit::Percent.format(80), Unit::Micros.format(43_499)),
            ("80%".to_owned(), "43 ms".to_owned())
        );
    }
}
