name: camfort-rs
description: Finds array bugs in Fortran code, compares array uses with an older revision, and shows findings beside the code
inputs:
  install:
    description: The argument for pip, such as the path or URL of a wheel
    required: true
  paths:
    description: The files and directories to analyse, relative to the working directory
    default: .
  guard-base:
    description: A branch, tag or commit whose merge base to compare with (`camfort-rs guard --base`); leave it empty to skip the comparison
    default: ""
  lint:
    description: Arguments of `camfort-rs lint` such as `--since origin/main`; use `off` to skip `lint`
    default: ""
  sarif:
    description: A file for the findings of `lint`, to be uploaded to code scanning
    default: ""
runs:
  using: composite
  steps:
    - name: Install camfort-rs
      shell: bash
      env:
        INSTALL: ${{ inputs.install }}
      run: |
        python3 -m venv "$RUNNER_TEMP/camfort-rs"
        "$RUNNER_TEMP/camfort-rs/bin/pip" install --quiet "$INSTALL"
        echo "$RUNNER_TEMP/camfort-rs/bin" >> "$GITHUB_PATH"
    - name: Compare with the base
      if: inputs.guard-base != ''
      shell: bash
      env:
        BASE: ${{ inputs.guard-base }}
        PATHS: ${{ inputs.paths }}
      run: |
        # The merge base needs the history.
        [ "$(git rev-parse --is-shallow-repository)" = false ] || git fetch --quiet --unshallow origin
        git rev-parse --quiet --verify "${BASE%..}^{commit}" > /dev/null || git fetch --quiet origin "${BASE%..}:${BASE%..}"
        # shellcheck disable=SC2086 # several paths
        camfort-rs guard --base "$BASE" --format github $PATHS
    - name: Find array bugs
      if: ${{ !cancelled() && inputs.lint != 'off' }}
      shell: bash
      env:
        LINT: ${{ inputs.lint }}
        PATHS: ${{ inputs.paths }}
        SARIF: ${{ inputs.sarif }}
      run: |
        # shellcheck disable=SC2086 # several arguments and paths
        [ -z "$SARIF" ] || camfort-rs lint --quiet --exit-zero --format sarif --output-file "$SARIF" $LINT $PATHS
        camfort-rs lint --format github $LINT $PATHS
