import { Module } from '@nestjs/common';
import { EventRepository } from './event.repository';

@Module({ providers: [EventRepository], exports: [EventRepository] })
export class EventsModule {}
