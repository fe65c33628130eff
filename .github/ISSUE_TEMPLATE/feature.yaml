name: Feature request
description: Something that you cannot do with Quorate, or only with difficulty.
labels: [enhancement]
body:
  - type: markdown
    attributes:
      value: |
        **This issue and its attachments are public.** Remove tokens, names and addresses from examples and screenshots before you upload them.
  - type: textarea
    id: goal
    attributes:
      label: What do you want to do?
      description: Say whether you are a tenant or an operator.
    validations:
      required: true
  - type: textarea
    id: today
    attributes:
      label: What do you do today instead?
