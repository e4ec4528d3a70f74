name: Mistake in a lesson
description: A lesson, a puzzle or a protocol is wrong or hard to follow.
body:
  - type: input
    attributes:
      label: Where?
      description: The address of the page, and the step.
    validations:
      required: true
  - type: textarea
    attributes:
      label: What is wrong or unclear?
      description: Quote the sentence, or describe the picture.
    validations:
      required: true
  - type: textarea
    attributes:
      label: Source
      description: The paper and section, or the documentation, that says otherwise.
