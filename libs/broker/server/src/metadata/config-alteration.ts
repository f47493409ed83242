import type { AlterConfigsResourceResult } from '@seatlog/metadata-quorum';

export function failedAlterations(
  resources: readonly { readonly resourceType: number; readonly resourceName: string }[],
  failure: { readonly errorCode: number; readonly message: string },
): readonly AlterConfigsResourceResult[] {
  return resources.map(({ resourceType, resourceName }) => ({
    resourceType,
    resourceName,
    errorCode: failure.errorCode,
    errorMessage: failure.message,
  }));
}
