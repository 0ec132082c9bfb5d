package com.example.till;

/** Each profile has a till that finds its fee in another way. */
public interface Till {

    /** Returns the sum of all fees. */
    int charge();

    int total();
}
