/** The jars of Apache Kafka, and its command line tools. */
import { spawn, spawnSync } from 'node:child_process';
import { existsSync, renameSync } from 'node:fs';
import path from 'node:path';
import { createInterface } from 'node:readline';
import { repositoryRoot } from '@seatlog/local-stack';

export const KAFKA_VERSION = '4.4.0';

const JARS = path.join(repositoryRoot, '.cache', `kafka-${KAFKA_VERSION}`);
export const CLASS_PATH = path.join(JARS, '*');

export interface KafkaTools extends Disposable {
  /** The program that runs them. */
  readonly java: string;
  readonly processId: number;
  /** Runs the main method of a class, and returns its output. Throws if it fails. One call at a time. */
  run(mainClass: string, args: readonly string[]): Promise<string>;
}

/** Maven is needed for the first run only. */
export function lacksMaven(): boolean {
  return !existsSync(JARS) && spawnSync('mvn', ['-version']).status !== 0;
}

function downloadJars(): void {
  console.log(`Downloading Apache Kafka ${KAFKA_VERSION} from Maven Central into ${JARS}`);
  const partial = `${JARS}.partial`;
  const pom = path.join(import.meta.dirname, 'pom.xml');
  const properties = [`-Dkafka.version=${KAFKA_VERSION}`, `-DoutputDirectory=${partial}`];
  const { status } = spawnSync('mvn', ['-B', '-q', '-f', pom, ...properties, 'dependency:copy-dependencies'], {
    stdio: 'inherit',
  });
  if (status !== 0) throw new Error('Maven could not download Apache Kafka.');
  renameSync(partial, JARS);
}

/** Downloads the jars on first use. */
export function startKafkaTools(java: string): KafkaTools {
  if (!existsSync(JARS)) downloadJars();
  // The tools format numbers according to the locale.
  const options = ['-Xmx512M', '-XX:+UseParallelGC', '-Duser.language=en', '-Duser.country=US', '-cp', CLASS_PATH];
  const jvm = spawn(java, [...options, path.join(import.meta.dirname, 'ToolRunner.java')], {
    stdio: ['pipe', 'pipe', 'inherit'],
  });
  const lines = createInterface({ input: jvm.stdout })[Symbol.asyncIterator]();
  return {
    java,
    processId: jvm.pid ?? 0,
    async run(mainClass, toolArgs) {
      jvm.stdin.write(`${[mainClass, ...toolArgs].join('\t')}\n`);
      let output = '';
      for (;;) {
        const line = await lines.next();
        if (line.value === 'exit 0') return output;
        if (line.done === true || /^exit -?\d+$/u.test(line.value)) throw new Error(`${mainClass} failed:\n${output}`);
        output += `${line.value}\n`;
      }
    },
    [Symbol.dispose]: () => void jvm.kill('SIGKILL'),
  };
}
