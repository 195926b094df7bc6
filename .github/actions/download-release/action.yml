name: Download the release
description: Puts the files of the build job into $RUNNER_TEMP/release, and installs Node.js for the release script

inputs:
  artifact:
    description: The ID of the artifact
    required: true

runs:
  using: composite
  steps:
    - uses: actions/setup-node@v6
      with:
        node-version-file: .nvmrc
        package-manager-cache: false
    - uses: actions/download-artifact@v6
      with:
        artifact-ids: ${{ inputs.artifact }}
        path: ${{ runner.temp }}/release
