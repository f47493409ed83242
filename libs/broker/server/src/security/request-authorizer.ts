/**
 * Authorizes requests between the router and the handlers. Brokers authorize admin requests before they forward them.
 * Both functions return undefined if the node has no authorizer.
 */
import { type AnyApi, apis } from '@seatlog/kafka-protocol';
import type { BrokerConfigValues } from '../config/definitions.ts';
import { RateLimitedLog } from '../network/rate-limited-log.ts';
import type { RequestAuthorizer } from '../requests/router.ts';
import { Access } from './access.ts';
import { requestRules } from './request-rules.ts';
import type { Rule } from './rules/rule.ts';
import type { SecurityServices } from './security-services.ts';
import { StandardAuthorizer } from './standard-authorizer.ts';

export function brokerAuthorizer({
  config: { values },
  metadata,
  clock,
  log,
  metrics,
}: SecurityServices): RequestAuthorizer | undefined {
  if (values['authorizer.class.name'] === '') return undefined;
  const superUsers = superUsersOf(values);
  const warnings = new RateLimitedLog(clock, log);
  // Each change of the ACLs creates a new map in the image.
  const authorizers = new WeakMap<object, StandardAuthorizer>();
  const currentAuthorizer = (): StandardAuthorizer => {
    const { acls } = metadata.image;
    return authorizers.getOrInsertComputed(
      acls,
      () => new StandardAuthorizer(acls.values(), values['allow.everyone.if.no.acl.found']),
    );
  };
  return (api, handle) => {
    const rule = ruleOf(api);
    return (request, context, respond, principal) => {
      if (superUsers.has(principal)) return handle(request, context, respond);
      const client = { principal, host: context.clientHost };
      const access = new Access(currentAuthorizer(), client, (operation, resourceType, resourceName) => {
        metrics.deniedOperations += 1;
        warnings.warn('Operation denied', { ...client, api: api.name, operation, resourceType, resourceName });
      });
      const decision = rule(request, access, { apiVersion: context.apiVersion, image: metadata.image, values });
      if ('response' in decision) return respond(decision.response);
      if ('request' in decision) {
        handle(decision.request, context, (response) => respond(response && (decision.amend?.(response) ?? response)));
      }
      if (decision.closesConnection) context.closeConnection(`${principal} is not authorized for ${api.name}`);
    };
  };
}

/** Controller listeners serve only super users, because ACLs are not known before the quorum has formed. */
export function controllerAuthorizer({ config: { values }, metrics }: SecurityServices): RequestAuthorizer | undefined {
  if (values['authorizer.class.name'] === '') return undefined;
  const superUsers = superUsersOf(values);
  return (api, handle) => (request, context, respond, principal) => {
    if (superUsers.has(principal) || api.key === apis.apiVersions.key) return handle(request, context, respond);
    metrics.deniedOperations += 1;
    context.closeConnection(`${principal} must be in super.users to use a controller listener`);
  };
}

function superUsersOf(values: BrokerConfigValues): ReadonlySet<string> {
  return new Set(values['super.users'].split(';').map((principal) => principal.trim()));
}

function ruleOf(api: AnyApi): Rule<unknown, object> {
  const name = (Object.keys(apis) as (keyof typeof apis)[]).find((candidate) => apis[candidate].key === api.key);
  if (name === undefined) throw new Error(`${api.name} has no authorization rule`);
  // The cast is safe: the router decodes requests with `api`, and the rule has the name of that API.
  return requestRules[name] as unknown as Rule<unknown, object>;
}
