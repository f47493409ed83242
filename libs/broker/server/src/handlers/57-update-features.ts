/** UpdateFeatures 0-2. As in Kafka 4, one invalid update fails the whole request, with a top-level error. */
import { apis, ErrorCode } from '@seatlog/kafka-protocol';
import { type ControllerFeatures, updateFeatures as decideUpdate, UpgradeType } from '@seatlog/metadata-quorum';
import { defineAdministration } from '../controller/administration.ts';

export const updateFeatures = defineAdministration(
  apis.updateFeatures,
  ({ metadata, readControllerFeatures }) =>
    ({ featureUpdates, validateOnly }, _context, respond) => {
      const updates = featureUpdates.map(({ feature, maxVersionLevel, allowDowngrade, upgradeType }) => ({
        name: feature,
        level: maxVersionLevel,
        upgradeType: allowDowngrade ? UpgradeType.SAFE_DOWNGRADE : upgradeType,
      }));
      const decide = (controllers: ControllerFeatures): void =>
        metadata.change(
          (image) => decideUpdate(image, { updates, validateOnly }, controllers),
          (outcome) => {
            const error =
              outcome.type === 'committed'
                ? outcome.response
                : { errorCode: outcome.errorCode, errorMessage: outcome.message };
            const updated = error.errorCode === ErrorCode.NONE ? updates : [];
            respond({ throttleTimeMs: 0, ...error, results: updated.map(({ name }) => ({ feature: name, ...error })) });
          },
        );
      // A forwarding broker only builds responses. It never confirms an update that no controller has validated.
      if (readControllerFeatures === undefined) decide(new Map([[metadata.controllerId, null]]));
      else readControllerFeatures(decide);
    },
);
