# Every issue starts from a template, so that its author sees that attachments are public.
blank_issues_enabled: false
