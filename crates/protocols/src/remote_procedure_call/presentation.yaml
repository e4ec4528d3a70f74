words:
  roles: { program: "", calling: waiting, stub: "" }
  cells: { result: "", payment: "", account: "", charges: "", saved: "" }
  requests: { credit: "pays ${value}" }
