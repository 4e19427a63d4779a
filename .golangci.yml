# Lints code that is newer than the first complete version of the repository, tests included.
# Run it with `.ci/run lint`. `.ci/run detvet` has the rules about determinism.
version: "2"

run:
  timeout: 80m # .ci/run lets it wait for the other lanes
  allow-parallel-runners: true

linters:
  default: standard
  enable:
    - errorlint
    - gocritic
    - misspell
    - nolintlint
    - revive
    - unconvert
    - usestdlibvars
  settings:
    misspell:
      locale: US
    nolintlint:
      require-explanation: true
      require-specific: true
    revive:
      rules:
        - name: exported
        - name: package-comments
        - name: error-strings
        - name: redefines-builtin-id
        - name: unused-parameter
        - name: var-naming
          arguments: [[], [], [{skip-package-name-checks: true}]]
  exclusions:
    generated: strict
    rules:
      - path: ^(cmd-faultline/internal/cli|detvet/cmd)/
        linters: [errcheck]
        text: "fmt.Fprint" # to the terminal
      - path: _test\.go
        linters: [revive]
        text: "exported|unused-parameter"

issues:
  new-from-rev: dbf4330
  max-issues-per-linter: 0
  max-same-issues: 0
