//! Small sample files for visitors who don't have their own.

/// A log with vector clocks.
pub const LOG: &str = r#"shop {"shop":1}
Received Ana's order
shop {"shop":2}
Requested a payment of $10
stock {"stock":1}
Counted inventory: 1 cake left
bank {"shop":2, "bank":1}
Charged Ana $10
shop {"shop":3}
Requested a cake
stock {"shop":3, "stock":2}
Reserved the last cake
shop {"shop":4, "bank":1}
Payment confirmed
shop {"shop":5, "bank":1, "stock":2}
Reservation of the cake confirmed
"#;

/// A register history in which process 2 reads the old value after process 1 has read the new one.
pub const HISTORY: &str = r#"{:process 0, :type :invoke, :f :write, :value 1}
{:process 0, :type :ok, :f :write, :value 1}
{:process 0, :type :invoke, :f :write, :value 2}
{:process 1, :type :invoke, :f :read, :value nil}
{:process 1, :type :ok, :f :read, :value 2}
{:process 2, :type :invoke, :f :read, :value nil}
{:process 2, :type :ok, :f :read, :value 1}
{:process 0, :type :ok, :f :write, :value 2}
"#;

/// An OpenTelemetry trace.
pub const SPANS: &str = r#"{"resourceSpans":[
{"resource":{"attributes":[{"key":"service.name","value":{"stringValue":"shop"}}]},"scopeSpans":[{"spans":[
  {"traceId":"a1","spanId":"1","name":"Order a cake","startTimeUnixNano":"1700000000000000000","endTimeUnixNano":"1700000000640000000"},
  {"traceId":"a1","spanId":"2","name":"Load the cart","startTimeUnixNano":"1700000000005000000","endTimeUnixNano":"1700000000030000000","parentSpanId":"1"}]}]},
{"resource":{"attributes":[{"key":"service.name","value":{"stringValue":"bank"}}]},"scopeSpans":[{"spans":[
  {"traceId":"a1","spanId":"3","name":"Charge $10","startTimeUnixNano":"1700000000035000000","endTimeUnixNano":"1700000000120000000","parentSpanId":"1"}]}]},
{"resource":{"attributes":[{"key":"service.name","value":{"stringValue":"stock"}}]},"scopeSpans":[{"spans":[
  {"traceId":"a1","spanId":"4","name":"Reserve a cake","startTimeUnixNano":"1700000000125000000","endTimeUnixNano":"1700000000630000000","parentSpanId":"1"},
  {"traceId":"a1","spanId":"5","name":"Wait for a connection","attributes":[{"key":"db.system","value":{"stringValue":"postgresql"}},{"key":"pool.size","value":{"intValue":"4"}}],"startTimeUnixNano":"1700000000130000000","endTimeUnixNano":"1700000000590000000","parentSpanId":"4"},
  {"traceId":"a1","spanId":"6","name":"Update inventory","startTimeUnixNano":"1700000000592000000","endTimeUnixNano":"1700000000625000000","parentSpanId":"4"}]}]}
]}
"#;

#[cfg(test)]
mod tests {
    use faultline_check::history::{Analysis, Options, Verdict};
    use faultline_trace::{Format, LogFile, LogParser, Pattern, parse_traces};

    use super::*;

    #[test]
    fn every_example_opens() {
        assert_eq!([LOG, SPANS, HISTORY].map(Format::detect), [Format::Log, Format::Spans, Format::History]);
        assert_eq!(parse_traces(SPANS).unwrap().len(), 1);
        let file = LogFile::parse(LOG).unwrap();
        let parser = LogParser::new(&file.executions[0], Pattern::new(&file.pattern).unwrap());
        assert_eq!(parser.finish().unwrap().events.len(), 8);
        let report = Analysis::new(HISTORY, &Options::default()).unwrap().finish();
        assert_eq!(report.findings.verdict, Verdict::Invalid);
    }
}
