# For the scan of the images in the nightly and release workflows.
only-fixed: true
# A finding that does not affect Quorate's use of an image goes here, with its `vulnerability` and a `reason`.
ignore: []
