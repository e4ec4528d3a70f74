name: Bug
description: The site, the command or the build doesn't work. For a vulnerability, see SECURITY.md instead.
body:
  - type: textarea
    attributes:
      label: What happened?
      description: Say what you did, what you expected and what you saw. Don't attach students' files or IDs.
    validations:
      required: true
  - type: textarea
    attributes:
      label: Link or command
      description: More → Share gives a link that replays your exact run. For the command or the build, paste its output.
  - type: input
    attributes:
      label: Version and platform
      description: The version in the home page's footer or from `faultline --version`, your operating system and your browser.
    validations:
      required: true
