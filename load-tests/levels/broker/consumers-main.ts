import { serveObject } from '../../engine/generator/remote-object.ts';
import { Consumers } from './consumers.ts';

serveObject((emit) => new Consumers(emit));
