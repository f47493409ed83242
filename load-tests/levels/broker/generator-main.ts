import { serveObject } from '../../engine/generator/remote-object.ts';
import { Generator } from './generator.ts';

serveObject((emit) => new Generator(emit));
