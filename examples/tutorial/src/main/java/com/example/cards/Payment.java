package com.example.cards;

record Payment(String card, int amount) {}
