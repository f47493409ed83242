/**
 * ApiVersions: advertises exactly the APIs of the handler table. From version 3, the client's software name and
 * version must match Kafka's pattern. Features with minimum level 0 are listed from version 4 only, because older Java
 * clients reject them.
 */
import { type AnyApi, apis, ErrorCode, type RequestOf, type ResponseInput } from '@seatlog/kafka-protocol';
import { type MetadataImage, supportedFeatures } from '@seatlog/metadata-quorum';
import type { MetadataService } from '../metadata/metadata-service.ts';
import { defineControllerHandler, defineHandler, type Handler } from '../requests/handler.ts';

const SOFTWARE_PATTERN = /^[a-zA-Z0-9](?:[a-zA-Z0-9\-.]*[a-zA-Z0-9])?$/;
const ZERO_LEVEL_FEATURES_FROM = 4;
const SOFTWARE_FROM = 3;

type ApiVersionsResponse = ResponseInput<typeof apis.apiVersions>;

/** Dependencies that broker and controller listeners have in common. */
interface ApiVersionsServices {
  readonly handlers: readonly { readonly api: AnyApi }[];
  readonly metadata: Pick<MetadataService, 'image'>;
}

export const apiVersions = defineHandler(apis.apiVersions, createHandler);

export const controllerApiVersions = defineControllerHandler(apis.apiVersions, createHandler);

function createHandler(
  services: ApiVersionsServices,
): Handler<RequestOf<typeof apis.apiVersions>, ApiVersionsResponse> {
  const apiKeys = advertised(services.handlers);
  return (request, context, respond) => {
    if (
      context.apiVersion >= SOFTWARE_FROM &&
      !(SOFTWARE_PATTERN.test(request.clientSoftwareName) && SOFTWARE_PATTERN.test(request.clientSoftwareVersion))
    ) {
      respond({ errorCode: ErrorCode.INVALID_REQUEST, apiKeys: [] });
      return;
    }
    respond({
      errorCode: ErrorCode.NONE,
      apiKeys,
      ...features(services.metadata.image, context.apiVersion),
    });
  };
}

function advertised(table: ApiVersionsServices['handlers']): ApiVersionsResponse['apiKeys'] {
  return table
    .map(({ api }) => ({
      apiKey: api.key,
      minVersion: api.advertisedMinVersion,
      maxVersion: api.advertisedMaxVersion,
    }))
    .sort((left, right) => left.apiKey - right.apiKey);
}

function features(image: MetadataImage, apiVersion: number): Partial<ApiVersionsResponse> {
  const listed = supportedFeatures.filter(
    (feature) => apiVersion >= ZERO_LEVEL_FEATURES_FROM || feature.minSupportedVersion > 0,
  );
  return {
    supportedFeatures: listed.map(({ name, minSupportedVersion, maxSupportedVersion }) => ({
      name,
      minVersion: minSupportedVersion,
      maxVersion: maxSupportedVersion,
    })),
    finalizedFeaturesEpoch: image.lastOffset,
    finalizedFeatures: [...image.features].map(([name, level]) => ({
      name,
      maxVersionLevel: level,
      minVersionLevel: level,
    })),
  };
}
