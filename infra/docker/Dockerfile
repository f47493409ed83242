# Builds three images: `broker` runs a node of the broker, `ticketing` runs any of the ticketing services, and `tools` runs
# the command `seatlog` and the stage. The commands in docker-compose.yml select the program.
#
# Node.js runs the libraries from their sources, but it strips types only outside node_modules. The images therefore have
# the same folders as the repository, and node_modules/@seatlog/* are links. Only the NestJS applications are compiled.
#
# Services run as the user `node` (1000), who must own mounted directories. They inherit the engine's limit of open files.
# 1,024 are enough for the demo, but log segments stay open and each buyer needs a socket, so raise it for a real sale.

FROM node:26-bookworm-slim AS base
WORKDIR /app
# No dependency needs its install script, and the root's `prepare` script is only for the npm package.
ENV npm_config_ignore_scripts=true
# An engine may have an older image under the same tag. npm then fails, and names the Node.js that is needed.
ENV npm_config_engine_strict=true

# Only the files that npm reads. A change of other files therefore does not invalidate the cached packages of the stages
# below.
FROM base AS manifests
COPY . .
RUN find . -type f ! -name package.json ! -name package-lock.json ! -name .npmrc -delete \
 && find . -type d -empty -delete

FROM base AS build
COPY --from=manifests /app ./
RUN npm ci
COPY . .
RUN npm run build --workspaces --if-present

# Leaves the programs of the ticketing image: only `dist` of an app that has one, and the sources of the others.
FROM build AS programs
RUN rm -rf apps/broker apps/cli apps/demo apps/*/node_modules \
 && for dist in apps/*/dist; do find "$(dirname "$dist")" -mindepth 1 -maxdepth 1 ! -name dist -exec rm -r {} +; done

# Removes the packages of tests, because npm would install the devDependencies of the libraries too. The versions
# stay as locked: npm works offline here and fails if a package is missing from the lock file.
FROM base AS production-manifests
COPY --from=manifests /app ./
RUN rm -r benchmarks tests libs/testing \
 && npm pkg delete devDependencies --workspaces --include-workspace-root \
 && npm install --package-lock-only --offline

FROM production-manifests AS broker-packages
RUN npm ci --omit=dev --workspace=@seatlog/broker

FROM production-manifests AS ticketing-packages
RUN npm ci --omit=dev $(ls -d apps/* | grep -vxE 'apps/(broker|cli|demo|web)' | sed 's,^,--workspace=,')

FROM production-manifests AS tools-packages
RUN npm ci --omit=dev --workspace=apps/cli --workspace=apps/demo --workspace=apps/reservation-worker

# The programs for `seatlog backup` and `seatlog restore`, with their libraries. Debian's own are older than the server.
FROM postgres:18-bookworm AS postgres-clients
RUN mkdir -p /clients/bin /clients/lib/postgresql \
 && for name in pg_dump pg_restore psql; do \
      program="$(dirname "$(command -v postgres)")/$name" \
      && cp -L "$program" $(ldd "$program" | grep -o '=> /[^ ]*' | cut -c4- | grep -vE '/lib(c|m|dl|rt|pthread|resolv)\.so') /clients/lib/postgresql \
      && printf '#!/bin/sh\nLD_LIBRARY_PATH=/usr/local/lib/postgresql exec /usr/local/lib/postgresql/%s "$@"\n' "$name" >"/clients/bin/$name" \
      && chmod 755 "/clients/bin/$name" || exit 1; \
    done

# A new volume gets the owner of the folder that it is mounted on.
FROM base AS runtime
ENV NODE_ENV=production
RUN install --directory --owner=node --group=node /app/events /var/lib/seatlog/broker /var/lib/seatlog/payments /var/lib/seatlog/secrets /var/lib/seatlog/stage
COPY infra/docker/health-check.sh infra/docker/with-passwords.sh ./
USER node

FROM runtime AS broker
COPY --from=broker-packages /app ./
COPY libs libs
COPY apps/broker apps/broker
EXPOSE 9092
CMD ["node", "--no-memory-reducer", "apps/broker/src/main.ts"]

# The stage starts further workers, so this image has their program too.
FROM runtime AS tools
COPY --from=postgres-clients /clients /usr/local
COPY --from=tools-packages /app ./
COPY libs libs
COPY load-tests load-tests
COPY examples/events examples/events
COPY examples/studies examples/studies
COPY apps apps
COPY --from=programs /app/apps/reservation-worker apps/reservation-worker
COPY infra/docker/seatlog.mjs infra/docker/restore.mjs infra/docker/
COPY --chmod=755 infra/docker/seatlog.sh /usr/local/bin/seatlog
CMD ["node", "apps/cli/src/main.ts"]

FROM runtime AS ticketing
COPY --from=ticketing-packages /app ./
COPY libs libs
COPY examples/events examples/events
COPY --from=programs /app/apps apps
COPY infra/docker/links.mjs ./
# On Kubernetes, provisioning creates these users in Seatlog's brokers.
COPY infra/kafka/strimzi/users.yaml infra/kafka/strimzi/
# Under a memory limit, V8 would choose so small a young generation that a crowd keeps the garbage collector busy.
CMD ["node", "--enable-source-maps", "--max-semi-space-size=32", "--no-memory-reducer", "apps/booking-api/dist/main.js"]
