import { serveObject } from '../../run/generator/remote-object.ts';
import { RecordGenerator } from './generator.ts';

serveObject((emit) => new RecordGenerator(emit));
