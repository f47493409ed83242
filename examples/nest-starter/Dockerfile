FROM node:26-bookworm-slim AS packages
WORKDIR /app
COPY package*.json ./
COPY vendor vendor
RUN npm install --ignore-scripts --engine-strict

# The simulated payment provider is a command of the development package `seatlog`.
FROM packages AS provider
RUN install -d -o node /data
USER node
CMD ["node_modules/.bin/seatlog", "provider", "--host", "0.0.0.0", "--data", "/data"]

FROM packages AS build
COPY tsconfig.json ./
COPY src src
RUN npm run build && npm prune --omit=dev

# One image for all services. compose.yml selects the program.
FROM node:26-bookworm-slim
WORKDIR /app
COPY --from=build /app/package.json ./
COPY --from=build /app/node_modules node_modules
COPY --from=build /app/dist dist
COPY migrations migrations
ENV NODE_ENV=production NODE_OPTIONS=--enable-source-maps
USER node
