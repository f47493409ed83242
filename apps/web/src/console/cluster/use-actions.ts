import type { ProduceRequest, ProduceResult, StageRequest } from '@seatlog/view-contracts';
import { useState } from 'preact/hooks';
import { capabilities } from '../capabilities.ts';
import { mayBeDone } from '../use-action.ts';
import { type Failure, type RequestOptions, sendRequest } from '../../page/http.ts';

export type Actions = ReturnType<typeof useActions>;

/** Requests that change the cluster. Each resolves with null if it fails, and sets `failure`. */
export function useActions() {
  const [failure, setFailure] = useState<Failure | null>(null);
  const request = async <T>(url: string, body: object, method: RequestOptions['method'] = 'POST') => {
    const reply = await sendRequest<T>(url, { method, body });
    setFailure(reply.ok ? null : mayBeDone(reply));
    return reply.ok ? reply.value : null;
  };
  const isLab = capabilities.value?.mode === 'lab';
  return {
    failure,
    isLab,
    // Without HTTP ports, the demo runs on external brokers, which its stage cannot control.
    hasStage: isLab && capabilities.value?.stage === true && capabilities.value.brokerHttp,
    produce: (body: Partial<ProduceRequest>) => request<ProduceResult>('/api/produce', body),
    failOver: (body: Partial<ProduceRequest>) => request<ProduceResult>('/api/failover', body),
    control: (brokerId: number, body: StageRequest) => request(`/api/stage/processes/broker-${brokerId}`, body),
    setMinIsr: (topic: string, value: string) =>
      request(`/api/topics/${topic}`, { 'min.insync.replicas': value }, 'PATCH'),
  };
}
