# The drawings and labels that every lesson on this protocol starts from. See docs/authoring.md.
words:
  messages: { news: News }
