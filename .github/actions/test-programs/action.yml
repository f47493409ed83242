name: Install the programs of the tests
description: The programs of tests/needs.ts that the runner lacks. A test whose program is missing would be skipped.

runs:
  using: composite
  steps:
    # Ubuntu's own client programs of PostgreSQL refuse to back up version 18. The script adds PostgreSQL's repository.
    - shell: bash
      run: |
        sudo /usr/share/postgresql-common/pgdg/apt.postgresql.org.sh -y
        sudo apt-get install --yes faketime kcat nginx-light pgbouncer postgresql-client-18 prometheus strace \
          webkit2gtk-driver xvfb zsh
        echo /usr/lib/postgresql/18/bin >> "$GITHUB_PATH"
