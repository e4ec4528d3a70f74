name: Idea
description: Suggest a lesson, a protocol or a feature.
body:
  - type: textarea
    attributes:
      label: What are you trying to learn, teach or do?
      description: Say what gets in the way today.
    validations:
      required: true
  - type: textarea
    attributes:
      label: Suggestion
      description: For a protocol, name its paper.
