# One image for all services. compose.yml selects the program.
FROM node:26-bookworm-slim AS build
WORKDIR /app
COPY package*.json ./
COPY vendor vendor
RUN npm install --ignore-scripts --engine-strict
COPY tsconfig.json ./
COPY src src
RUN npm run build && npm prune --omit=dev

FROM node:26-bookworm-slim
WORKDIR /app
COPY --from=build /app/package.json ./
COPY --from=build /app/node_modules node_modules
COPY --from=build /app/dist dist
COPY migrations migrations
ENV NODE_ENV=production NODE_OPTIONS=--enable-source-maps
USER node
