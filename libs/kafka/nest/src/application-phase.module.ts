import { Dependencies, Module, type OnApplicationBootstrap, type OnModuleDestroy } from '@nestjs/common';
import { ModulesContainer } from '@nestjs/core';

/** Below the distance of the root module, which is 1. */
const OUTERMOST_DISTANCE = 0;

/**
 * Tells when all other modules have started, and when the first of them is about to close. Nest orders hooks by a
 * module's distance from the root, and has no hook before `onModuleDestroy`. This module therefore takes the smallest
 * distance, so that its hooks are the last of a start and the first of a shutdown.
 */
export class ApplicationPhaseModule implements OnApplicationBootstrap, OnModuleDestroy {
  phase: 'starting' | 'running' | 'stopping' = 'starting';
  /** Awaited before any other `onModuleDestroy`. Each `KafkaModule` adds one. */
  readonly beforeDestroy: (() => Promise<void>)[] = [];

  constructor(modules: ModulesContainer) {
    for (const module of modules.values()) {
      if (module.metatype === ApplicationPhaseModule) module.distance = OUTERMOST_DISTANCE;
    }
  }

  onApplicationBootstrap(): void {
    this.phase = 'running';
  }

  async onModuleDestroy(): Promise<void> {
    this.phase = 'stopping';
    await Promise.all(this.beforeDestroy.map((action) => action()));
  }
}

Dependencies(ModulesContainer)(ApplicationPhaseModule);
Module({})(ApplicationPhaseModule);
