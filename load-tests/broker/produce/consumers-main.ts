import { serveObject } from '../../run/generator/remote-object.ts';
import { Consumers } from './consumers.ts';

serveObject((emit) => new Consumers(emit));
