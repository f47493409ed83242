import type { ComponentChildren } from 'preact';
import { useErrorBoundary } from 'preact/hooks';

interface DrawingBoundaryProps {
  readonly children: ComponentChildren;
  readonly onError?: (error: unknown) => void;
}

/** Leaves out a picture that throws an error. Otherwise the error would stop the rendering of the whole page. */
export function DrawingBoundary({ children, onError = (error) => reportError(error) }: DrawingBoundaryProps) {
  const [error] = useErrorBoundary(onError);
  return error === undefined ? children : null;
}
