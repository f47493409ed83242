import jsqr from 'jsqr';
import { useEffect, useRef } from 'preact/hooks';
import { pause } from '../../page/http.ts';
import styles from './door.module.css';

const FRAME_INTERVAL_MS = 120;
const MAX_FRAME_PIXELS = 800;
/** A code counts as a new scan after it has been out of view for this long. */
const OUT_OF_VIEW_MS = 3000;

interface CameraProps {
  readonly onCode: (code: string) => void;
  readonly onFailure: (message: string) => void;
}

/** Shows the camera and reports each QR code that comes into view. */
export function Camera(props: CameraProps) {
  const video = useRef<HTMLVideoElement>(null);
  const latest = useRef(props);
  latest.current = props;
  useEffect(() => {
    const unmounted = new AbortController();
    if (video.current === null) return undefined;
    watch(video.current, (code) => latest.current.onCode(code), unmounted.signal).catch((error: unknown) => {
      if (!unmounted.signal.aborted) latest.current.onFailure(explain(error));
    });
    return () => unmounted.abort();
  }, []);
  return <video ref={video} class={styles['camera']} aria-label="Camera" muted playsInline />;
}

async function watch(video: HTMLVideoElement, onCode: (code: string) => void, signal: AbortSignal): Promise<void> {
  const { default: decode } = jsqr;
  const stream = await navigator.mediaDevices.getUserMedia({ video: { facingMode: 'environment' } });
  try {
    video.srcObject = stream;
    await video.play();
    const canvas = document.createElement('canvas');
    const seenAt = new Map<string, number>();
    while (!signal.aborted) {
      // Phones end the stream when they are locked.
      if (!stream.active) throw new Error('it was switched off');
      const frame = readFrame(video, canvas);
      const code = frame && decode(frame.data, frame.width, frame.height, { inversionAttempts: 'dontInvert' })?.data;
      for (const [seen, time] of seenAt)
        if (seen !== code && performance.now() - time > OUT_OF_VIEW_MS) seenAt.delete(seen);
      if (code && !seenAt.has(code)) onCode(code);
      if (code) seenAt.set(code, performance.now());
      await pause(FRAME_INTERVAL_MS);
    }
  } finally {
    for (const track of stream.getTracks()) track.stop();
  }
}

function readFrame(video: HTMLVideoElement, canvas: HTMLCanvasElement): ImageData | undefined {
  if (video.videoWidth === 0) return undefined;
  const scale = Math.min(1, MAX_FRAME_PIXELS / Math.max(video.videoWidth, video.videoHeight));
  const width = Math.round(video.videoWidth * scale);
  const height = Math.round(video.videoHeight * scale);
  const context = Object.assign(canvas, { width, height }).getContext('2d', { willReadFrequently: true });
  context?.drawImage(video, 0, 0, width, height);
  return context?.getImageData(0, 0, width, height);
}

function explain(error: unknown): string {
  if (!isSecureContext) return 'Browsers allow the camera only with HTTPS or on localhost.';
  const { name, message } = error as Error;
  if (name === 'NotAllowedError') return 'Allow this page to use the camera, and try again.';
  return name === 'NotFoundError' ? 'This device has no camera.' : `The camera does not work: ${message}.`;
}
