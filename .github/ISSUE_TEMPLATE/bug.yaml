name: Bug report
description: Quorate does something other than its manual says.
labels: [bug]
body:
  - type: markdown
    attributes:
      value: |
        **This issue and its attachments are public.** GitHub publishes a file as soon as you upload it, before you submit the issue.
        Do not paste or attach tokens, kubeconfigs, talosconfigs, templates, machine configs, backups or unedited logs.
        Report a vulnerability privately, as `SECURITY.md` describes.
  - type: textarea
    id: problem
    attributes:
      label: What happened, and what did you expect?
      description: Include the commands, the time in UTC, and the error code.
    validations:
      required: true
  - type: textarea
    id: steps
    attributes:
      label: How can we reproduce it?
  - type: input
    id: versions
    attributes:
      label: Versions and provider
      description: Quorate, Talos, Kubernetes, and the kind of provider, such as Proxmox.
    validations:
      required: true
  - type: textarea
    id: bundle
    attributes:
      label: Support bundle
      description: >-
        Run `quorate support bundle --cluster NAME`, or choose **Support bundle** in the console. Operators omit `--cluster` for the installation.
        Read the file, and then drop it here. It has placeholders for names, addresses and messages.
  - type: checkboxes
    id: public
    attributes:
      label: Before you submit
      options:
        - label: I have read what I attached, and I know that attachments are public.
          required: true
