<script setup lang="ts">
import { computed, onMounted, onUnmounted } from 'vue'
import { useVideo } from '../video/store'
import HallView from './HallView.vue'
import LobbyView from './LobbyView.vue'
import { useConference } from './store'

const conference = useConference()
const video = useVideo()
const inside = computed(() => !!conference.current && !conference.current.end && conference.isIn(conference.current))
let stopFollowing = (): void => undefined
onMounted(() => { stopFollowing = video.follow(); if (conference.now) conference.show(conference.now) })
onUnmounted(() => stopFollowing())
</script>

<template><HallView v-if="inside && conference.current" :conference="conference.current" /><LobbyView v-else /></template>
